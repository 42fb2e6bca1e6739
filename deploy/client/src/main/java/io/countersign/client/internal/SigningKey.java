package io.countersign.client.internal;

import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import java.security.PublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A key of the ring, RSA or Ed25519, from its verified configuration. */
public record SigningKey(
    String name,
    PublicKey publicKey,
    List<String> purposes,
    Instant created,
    Optional<String> minisignId) {
  public SigningKey(String name, PublicKey publicKey, List<String> purposes, Instant created) {
    this(name, publicKey, purposes, created, Optional.empty());
  }

  public static SigningKey of(Ring ring, Ring.KeySet key) {
    return new SigningKey(
        key.name(),
        key.verificationKey(),
        key.record().purposes().names(),
        ring.added(key),
        Optional.ofNullable(key.record().minisignId()));
  }

  public KeyType type() {
    return KeyType.of(publicKey);
  }

  /** Returns the purpose to request for content of a type: the type itself, or {@code document}. */
  public String purposeFor(String type) {
    return !purposes.contains(type) && purposes.contains(Purposes.DOCUMENT)
        ? Purposes.DOCUMENT
        : type;
  }
}
