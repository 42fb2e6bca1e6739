package io.countersign.client.ca;

import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.internal.chain.KeyChain;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** The key of the same ring that has certified a subordinate, and can renew its certificate. */
record Parent(Issuer issuer, AccessPolicy.Limits limits) {
  /**
   * Returns the parent of a CA; empty for a root.
   *
   * @throws IllegalArgumentException if the parent is not in this ring
   */
  static Optional<Parent> of(CaRing ring, Issuer subordinate) throws InterruptedException {
    byte[] certificate = Der.of(subordinate.certificate());
    if (subordinate.key().signed(certificate)) {
      return Optional.empty();
    }
    for (SigningKey other : ring.keys()) {
      CaKey key = new CaKey(other.name(), other.publicKey());
      if (other.purposes().contains("x509") && key.signed(certificate)) {
        return Optional.of(new Parent(new CaDatabase(ring, key).issuer(), ring.limits(key.name())));
      }
    }
    throw new IllegalArgumentException(
        "key %s is a subordinate of a CA outside this ring: renew it with 'ca csr' and 'ca import'"
            .formatted(subordinate.key().name()));
  }

  /** Returns the lifetime, or less if the parent's limit asks for that. */
  Duration allowed(Duration lifetime) {
    return Bound.MAX_LIFETIME
        .in(limits)
        .map(Duration::ofSeconds)
        .filter(most -> most.compareTo(lifetime) < 0)
        .orElse(lifetime);
  }

  /** Returns the chain of a subordinate's new certificate, with the approval of the parent's. */
  KeyChain chainOf(CaRing ring, X509Certificate certificate) {
    return new StoredChain(ring, issuer.key())
        .withApproval(Stream.concat(Stream.of(certificate), issuer.chain().stream()).toList());
  }
}
