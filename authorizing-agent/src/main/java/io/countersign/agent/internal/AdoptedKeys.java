package io.countersign.agent.internal;

import static io.countersign.protocol.engine.internal.CryptokiSession.CKA_CLASS;
import static io.countersign.protocol.engine.internal.CryptokiSession.CKA_ID;

import io.countersign.agent.CardException;
import io.countersign.protocol.engine.internal.CryptokiSession;
import java.security.ProviderException;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The private keys of an adopted card. They bypass SunPKCS11, which needs a certificate for each
 * key and cannot present the PIN for a single operation. The PIN is kept until {@link #close} only
 * if a key has CKA_ALWAYS_AUTHENTICATE. Thread-safe.
 */
final class AdoptedKeys implements UnlockedCard.PrivateKeys {
  private static final long CKO_PRIVATE_KEY = 3;
  private static final long CKA_ALWAYS_AUTHENTICATE = 0x202;

  private final CryptokiSession session;
  private final AdoptedCard card;
  private final TouchPrompt touch;
  private final Function<Exception, CardException> explain;
  private final boolean pinToSign;
  private final boolean pinToAgree;
  private final byte[] pin;
  private Optional<ProviderException> ended = Optional.empty();

  /** Logs in with a PIN in UTF-8, which the caller erases, and takes over the session. */
  AdoptedKeys(
      CryptokiSession session,
      AdoptedCard card,
      byte[] pin,
      TouchPrompt touch,
      Function<Exception, CardException> explain) {
    this.session = session;
    this.card = card;
    this.touch = touch;
    this.explain = explain;
    session.login(pin);
    this.pinToSign = alwaysAuthenticates(card.signatureId());
    this.pinToAgree = alwaysAuthenticates(card.agreementId());
    this.pin = pinToSign || pinToAgree ? pin.clone() : new byte[0];
  }

  private boolean alwaysAuthenticates(String id) {
    byte[] flag = session.value(key(id), CKA_ALWAYS_AUTHENTICATE);
    return flag.length > 0 && flag[0] != 0;
  }

  private long key(String id) {
    List<Long> found =
        session.find(Map.of(CKA_CLASS, CKO_PRIVATE_KEY, CKA_ID, HexFormat.of().parseHex(id)));
    if (found.size() != 1) {
      throw new ProviderException("it has " + found.size() + " private keys with id " + id);
    }
    return found.get(0);
  }

  @Override
  public synchronized byte[] sign(byte[] message) {
    requireUsable();
    return sign(card.signatureId(), pinToSign, message);
  }

  private byte[] sign(String id, boolean withPin, byte[] message) {
    session.beginSignature(key(id));
    if (withPin) {
      presentPin(session::loginForOperation);
    }
    return touch.during(() -> session.sign(message));
  }

  @Override
  public synchronized byte[] signWith(RSAPublicKey certified, byte[] message) {
    requireUsable();
    String spki = HexFormat.of().formatHex(certified.getEncoded());
    String id =
        TokenKey.all(session).stream()
            .filter(key -> key.spki().equals(spki))
            .findFirst()
            .orElseThrow(CardSigners::missing)
            .id();
    return sign(id, pin.length > 0 && alwaysAuthenticates(id), message);
  }

  @Override
  public synchronized byte[] agree(ECPublicKey peer) {
    requireUsable();
    if (pinToAgree) {
      // C_DeriveKey has no first step after which to present the PIN, so a new login precedes it.
      session.logout();
      presentPin(session::login);
    }
    byte[] spki = peer.getEncoded();
    byte[] point = Arrays.copyOfRange(spki, spki.length - TokenKey.POINT_BYTES, spki.length);
    return touch.during(() -> session.agree(key(card.agreementId()), point));
  }

  /** Never presents a refused PIN again: a caller's retries would lock the token. */
  private void presentPin(Consumer<byte[]> login) {
    try {
      login.accept(pin);
    } catch (ProviderException e) {
      ended = Optional.of(e);
      throw e;
    }
  }

  private void requireUsable() {
    if (ended.isPresent()) {
      throw ended.get();
    }
  }

  @Override
  public CardException failure(Exception cause) {
    return explain.apply(cause);
  }

  @Override
  public synchronized void close() {
    ended = Optional.of(new ProviderException("CKR_SESSION_CLOSED"));
    Arrays.fill(pin, (byte) 0);
    session.close();
  }
}
