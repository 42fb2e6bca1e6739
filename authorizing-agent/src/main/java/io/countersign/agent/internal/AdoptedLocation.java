package io.countersign.agent.internal;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.CardException;
import io.countersign.protocol.engine.internal.Cryptoki;
import io.countersign.protocol.engine.internal.CryptokiSession;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.text.MarkedText;
import io.countersign.protocol.internal.text.Printable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.ProviderException;
import java.security.interfaces.ECPublicKey;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.crypto.KeyAgreement;
import org.bouncycastle.util.Strings;

/**
 * A card that consists of existing keys on a token, such as a PIV card, and the file that names
 * them. Nothing is written to the token.
 */
public final class AdoptedLocation implements CardLocation {
  private final Path path;
  private final AdoptedCard card;
  private final TouchPrompt touch;

  AdoptedLocation(Path path, AdoptedCard card, TouchPrompt touch) {
    this.path = path;
    this.card = card;
    this.touch = touch;
  }

  /**
   * Returns the card in this file, or empty if the file holds something else.
   *
   * @param say gets the request to touch the token, on another thread
   */
  public static Optional<AdoptedLocation> in(Path file, Consumer<String> say) {
    String text;
    try {
      text =
          new String(
              MarkedText.toUtf8(file.toString(), CardFile.content(file)), StandardCharsets.UTF_8);
    } catch (IOException | CardException unreadable) {
      return Optional.empty(); // The reader of other cards reports it.
    }
    if (!text.contains('"' + AdoptedCard.TYPE + '"')) {
      return Optional.empty();
    }
    // The file names a library that this process will load.
    OwnerOnly.require("card", file);
    return Optional.of(
        new AdoptedLocation(file, AdoptedCard.parse(file, text), TouchPrompt.to(say)));
  }

  /** Finds two keys by their ids, without the PIN, for a card that {@link #create} then writes. */
  public static AdoptedLocation choose(
      Path file,
      String name,
      String uri,
      String signatureId,
      String agreementId,
      Consumer<String> say) {
    TokenLocation location = locate(uri);
    Cryptoki.Token token = location.token();
    List<TokenKey> keys = keys(location, token);
    TokenKey signature =
        pick(
            keys, signatureId, TokenKey::canSign, "RSA key of 2048 to 4096 bits", "--signature-id");
    TokenKey agreement = pick(keys, agreementId, TokenKey::canAgree, "P-256 key", "--agreement-id");
    AdoptedCard card = AdoptedCard.of(name, location.uri().pinnedTo(token), signature, agreement);
    return new AdoptedLocation(file, card, TouchPrompt.to(say));
  }

  private static TokenLocation locate(String uri) {
    if (CardLocation.parse(uri) instanceof TokenLocation token && token.uri().object().isEmpty()) {
      return token;
    }
    throw new CardException("name the token by a URI without object=, such as pkcs11:token=LABEL");
  }

  private static List<TokenKey> keys(TokenLocation location, Cryptoki.Token token) {
    try (CryptokiSession session = location.module().open(token)) {
      return TokenKey.all(session);
    } catch (ProviderException e) {
      throw location.failure(token, e);
    }
  }

  /** Accepts an id as tools print it: 2, 02, 0x02, %02 or A1:B2. */
  private static TokenKey pick(
      List<TokenKey> keys, String typed, Predicate<TokenKey> fits, String wanted, String option) {
    String digits = typed.strip().toLowerCase(Locale.ROOT).replaceAll("^0x|[:%]", "");
    String id = "0".repeat(digits.length() % 2) + digits;
    for (TokenKey key : keys) {
      if (key.id().equals(id) && fits.test(key)) {
        return key;
      }
    }
    String present = keys.stream().map(TokenKey::describe).collect(Collectors.joining(", "));
    throw new CardException(
        "the token has no %s with id %s: choose another with %s, or make one with the token's own tool. It has %s"
            .formatted(wanted, Printable.of(typed), option, keys.isEmpty() ? "no keys" : present));
  }

  @Override
  public Optional<Path> file() {
    return Optional.of(path);
  }

  @Override
  public Optional<PublicCard> publicData() {
    return Optional.of(card.publicData());
  }

  @Override
  public void requireFree(String name) {
    CardLocation.of(path).requireFree(name);
  }

  /** Writes the file, once the token has shown that both keys work. */
  @Override
  public ApproverCard create(String name, char[] pin) {
    requireFree(name);
    ApproverCard opened = open(name, pin);
    try {
      var _ = opened.sign(AdoptedCard.TYPE.getBytes(StandardCharsets.US_ASCII));
      requireAgreement(opened.agreement().orElseThrow());
      CardFile.writeOnce(path, card.encoded());
      return opened;
    } catch (CardException e) {
      opened.close();
      throw e;
    }
  }

  /** An enrolment proves only the signature key, but shares will be locked to this one. */
  private void requireAgreement(ApproverCard.Agreement key) {
    try {
      KeyPair peer = CardKeys.agreementKey(KeyPairGenerator.getInstance("EC"));
      KeyAgreement ecdh = KeyAgreement.getInstance("ECDH");
      ecdh.init(peer.getPrivate());
      ecdh.doPhase(key.publicKey(), true);
      if (!MessageDigest.isEqual(
          ecdh.generateSecret(), key.sharedSecret((ECPublicKey) peer.getPublic()))) {
        throw new CardException(
            "key %s of the token does not match its certificate: write a new one with the token's own tool"
                .formatted(card.agreementId()));
      }
    } catch (GeneralSecurityException e) {
      throw new CardException("the agreement key cannot be tested: " + Causes.of(e), e);
    }
  }

  @Override
  public ApproverCard open(String name, char[] pin) {
    if (!name.isEmpty() && !name.equals(card.name())) {
      throw new CardException(
          "card %s belongs to %s, not to %s".formatted(path, card.name(), Name.printable(name)));
    }
    TokenLocation location = locate(card.token());
    Cryptoki.Token token = holder(location);
    try {
      return unlock(location.module().open(token), pin, cause -> location.failure(token, cause));
    } catch (ProviderException e) {
      throw location.failure(token, e);
    }
  }

  /**
   * Finds the token by the card's public keys, because writing a certificate can change a token's
   * serial number and label. If none has them, the token that the URI names shows what is wrong.
   */
  private Cryptoki.Token holder(TokenLocation location) {
    List<Cryptoki.Token> present = location.uri().present();
    return present.stream()
        .sorted(Comparator.comparing(token -> !location.uri().matches(token)))
        .filter(token -> holdsCard(location, token))
        .findFirst()
        .orElseGet(() -> present.size() == 1 ? present.get(0) : location.uri().select(present));
  }

  private boolean holdsCard(TokenLocation location, Cryptoki.Token token) {
    try {
      return card.isAmong(keys(location, token));
    } catch (CardException unreadable) {
      return false; // A card in another reader must not hide this one.
    }
  }

  private ApproverCard unlock(
      CryptokiSession session, char[] pin, Function<Exception, CardException> explain) {
    byte[] utf8 = Strings.toUTF8ByteArray(pin);
    try {
      card.requireAmong(TokenKey.all(session));
      return new UnlockedCard(
          card.publicData(), new AdoptedKeys(session, card, utf8, touch, explain));
    } catch (CardException | ProviderException e) {
      session.close();
      throw e;
    } finally {
      Arrays.fill(utf8, (byte) 0);
    }
  }

  /** Returns none: the certificate in a PIV slot is its owner's, not the manufacturer's. */
  @Override
  public List<byte[]> chain(String name, char[] pin) {
    return List.of();
  }

  @Override
  public void changePin(char[] pin, char[] newPin) {
    TokenLocation location = locate(card.token());
    Cryptoki.Token token = holder(location);
    card.requireAmong(keys(location, token));
    location.changePin(token, pin, newPin);
  }
}
