package io.countersign.client.internal.formats;

import io.countersign.client.FormatException;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.format.Terms;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.PublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A signing key's public key and OpenPGP fingerprints. {@link SubjectCheck} uses them to recompute
 * a request's bytes, and to refuse a request that states another key's fingerprint.
 *
 * @param fingerprints its OpenPGP fingerprints, in upper-case hex
 */
public record KeyFacts(PublicKey publicKey, List<String> fingerprints) {
  /**
   * @param certificate the key's OpenPGP certificate, unchecked. Only an imported key needs it
   */
  public static KeyFacts of(Ring ring, Ring.KeySet key, Optional<Octets> certificate) {
    KeyFacts listed = of(key.verificationKey(), ring.added(key));
    return certificate.filter(any -> key.record().imported()).map(listed::with).orElse(listed);
  }

  public static KeyFacts of(PublicKey key, Instant created) {
    return new KeyFacts(key, List.of(new OpenPgpKey(key, created).fingerprint()));
  }

  /**
   * Adds the fingerprint for which the key has itself signed in an OpenPGP certificate, as a
   * primary key or a subkey. Any other file adds nothing.
   */
  public KeyFacts with(Octets certificate) {
    try {
      Stream<String> proved =
          OpenPgpCertificate.readAll(certificate.toByteArray()).stream()
              .flatMap(one -> KeyCertificates.proved(one, publicKey).stream())
              .map(OpenPgpCertificate.Key::fingerprint);
      return new KeyFacts(
          publicKey, Stream.concat(proved, fingerprints.stream()).distinct().toList());
    } catch (FormatException damaged) {
      return this;
    }
  }

  /** Returns why the parameters are not this key's, if they state another fingerprint. */
  public Optional<String> objection(Map<String, String> parameters) {
    return Optional.ofNullable(parameters.get(Terms.FINGERPRINT))
        .filter(stated -> !fingerprints.contains(stated))
        .map(stated ->
            "the request states the OpenPGP fingerprint %s, and the key has %s"
                .formatted(PendingRequests.printable(stated), fingerprints.get(0)));
  }
}
