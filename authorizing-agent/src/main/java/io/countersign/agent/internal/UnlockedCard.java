package io.countersign.agent.internal;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.CardException;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.internal.text.Causes;
import java.security.GeneralSecurityException;
import java.security.ProviderException;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A card with both keys, in memory or on a token. It verifies each signature in software before it
 * returns it, because a faulty one could reveal the key's primes. Thread-safe.
 */
final class UnlockedCard implements ApproverCard {
  static final String RS256 = "SHA256withRSA";

  /** The operations of the private keys. They may also throw {@link ProviderException}. */
  interface PrivateKeys {
    byte[] sign(byte[] message) throws GeneralSecurityException;

    /** Signs with the key that the manufacturer certified. */
    byte[] signWith(RSAPublicKey certified, byte[] message) throws GeneralSecurityException;

    byte[] agree(ECPublicKey peer) throws GeneralSecurityException;

    /** Explains a failed operation. */
    CardException failure(Exception cause);

    void close();
  }

  private final PublicCard shown;
  private final AtomicReference<@Nullable PrivateKeys> keys;

  UnlockedCard(PublicCard shown, PrivateKeys keys) {
    this.shown = shown;
    this.keys = new AtomicReference<>(keys);
  }

  static UnlockedCard inMemory(String name, CardKeys keys) {
    Function<Exception, CardException> explain =
        cause -> new CardException("the card of " + name + " failed: " + Causes.of(cause), cause);
    return new ProviderKeys(keys, Optional.empty(), Optional.empty(), explain, () -> {}).card(name);
  }

  @Override
  public String name() {
    return shown.name();
  }

  @Override
  public RSAPublicKey publicKey() {
    return shown.userKey();
  }

  @Override
  public byte[] sign(byte[] message) {
    return signWith(publicKey(), message);
  }

  /** Signs with the user's key or the one that the manufacturer certified. */
  byte[] signWith(RSAPublicKey key, byte[] message) {
    PrivateKeys open = keys();
    try {
      byte[] signature = key.equals(publicKey()) ? open.sign(message) : open.signWith(key, message);
      Signature verifier = Signature.getInstance(RS256);
      verifier.initVerify(key);
      verifier.update(message);
      if (!verifier.verify(signature)) {
        throw new SignatureException("its signature does not verify");
      }
      return signature;
    } catch (GeneralSecurityException | ProviderException e) {
      throw open.failure(e);
    }
  }

  @Override
  public Optional<Agreement> agreement() {
    return Optional.of(new Ecdh());
  }

  private final class Ecdh implements Agreement {
    @Override
    public ECPublicKey publicKey() {
      return (ECPublicKey) shown.agreementKey().orElseThrow();
    }

    @Override
    public byte[] sharedSecret(ECPublicKey peer) {
      // A token may not check that the point is on the curve, and would then leak its key.
      var _ = IdentityPublicKey.fromSpki(peer.getEncoded());
      PrivateKeys open = keys();
      try {
        return open.agree(peer);
      } catch (GeneralSecurityException | ProviderException e) {
        throw open.failure(e);
      }
    }
  }

  private PrivateKeys keys() {
    PrivateKeys open = keys.get();
    if (open == null) {
      throw new IllegalStateException("the card of " + name() + " was closed");
    }
    return open;
  }

  @Override
  public void close() {
    PrivateKeys open = keys.getAndSet(null);
    if (open != null) {
      open.close();
    }
  }

  @Override
  public String toString() {
    return "Card[" + name() + "]";
  }
}
