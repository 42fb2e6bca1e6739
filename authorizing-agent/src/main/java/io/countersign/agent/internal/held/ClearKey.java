package io.countersign.agent.internal.held;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.CardLocation;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.HeldKey;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A held key for the duration of one use, in secure memory. It signs anything, so it never leaves
 * the node's own code. Not thread-safe.
 */
public final class ClearKey implements ApproverCard {
  private final String name;
  private final HeldKey key;

  /** The form of {@link #wrap}. */
  private record Wrapped(Octets userKey, Octets wrapped) {}

  ClearKey(String name, HeldKey key) {
    this.name = name;
    this.key = key;
  }

  public static ClearKey generate(String name) {
    return generate(name, CardLocation.KEY_BITS);
  }

  public static ClearKey generate(String name, int bits) {
    return new ClearKey(name, HeldKey.generate(bits));
  }

  /** Encrypts the keys under 32 bytes, which the caller wipes. The result names the public key. */
  public Octets wrap(byte[] kek, byte[] context) {
    try (DerivedKey with = DerivedKey.of(kek)) {
      Octets wrapped = key.wrap(with, Octets.of(context));
      return Octets.of(Json.write(new Wrapped(Octets.of(publicKey().getEncoded()), wrapped)));
    }
  }

  /** Opens what {@link #wrap} returned; empty for another key-encrypting key or context. */
  public static Optional<ClearKey> unwrap(String name, Octets wrapped, byte[] kek, byte[] context) {
    if (kek.length != DerivedKey.OCTETS) {
      return Optional.empty();
    }
    Wrapped stored = Json.read("held-key", wrapped.toByteArray(), Wrapped.class);
    RSAPublicKey publicKey = RecordKeys.card(name, stored.userKey().hex());
    try (DerivedKey with = DerivedKey.of(kek)) {
      return HeldKey.unwrap(with, Octets.of(context), stored.wrapped(), publicKey)
          .map(key -> new ClearKey(name, key));
    }
  }

  HeldKey key() {
    return key;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public RSAPublicKey publicKey() {
    return key.publicKey();
  }

  @Override
  public byte[] sign(byte[] message) {
    return key.sign(message);
  }

  @Override
  public Optional<Agreement> agreement() {
    return Optional.of(agreement(ecKey(key.agreementKey()), key::agree));
  }

  /** Adapts a function from a peer's SubjectPublicKeyInfo to the shared secret. */
  static Agreement agreement(ECPublicKey own, UnaryOperator<byte[]> ecdh) {
    return new Agreement() {
      @Override
      public ECPublicKey publicKey() {
        return own;
      }

      @Override
      public byte[] sharedSecret(ECPublicKey peer) {
        return ecdh.apply(IdentityPublicKey.fromSpki(peer.getEncoded()).spki());
      }
    };
  }

  static ECPublicKey ecKey(Octets spki) {
    try {
      X509EncodedKeySpec encoded = new X509EncodedKeySpec(spki.toByteArray());
      return (ECPublicKey) KeyFactory.getInstance("EC").generatePublic(encoded);
    } catch (GeneralSecurityException e) {
      throw new EvidenceException("card", "the agreement key is not a P-256 key");
    }
  }

  @Override
  public void close() {
    key.close();
  }

  @Override
  public String toString() {
    return "ClearKey[" + name + "]";
  }
}
