package io.countersign.protocol.evidence;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import java.util.List;

/** A JWS that a threshold key signs about itself: a {@link KeyRevision} or {@link OwnerConsent}. */
final class KeySignature {
  private KeySignature() {}

  /** Returns the first algorithm that the key allows in any mode. */
  static SignatureAlgorithm algorithm(KeyRecord key) {
    return key.algorithms().values().stream()
        .flatMap(List::stream)
        .map(SignatureAlgorithm::fromLabel)
        .sorted()
        .findFirst()
        .orElseThrow(
            () -> new EvidenceException("header:alg", "key " + key.name() + " has no algorithm"));
  }

  static Jws.Unsigned unsigned(Ring.KeySet key, String type, byte[] payload) {
    return Jws.unsigned(KeyType.joseName(algorithm(key.record())), type, key.serial(), payload);
  }

  /**
   * @throws EvidenceException with the given check name if the key did not sign it
   */
  static void verify(Ring.KeySet key, Jws jws, String check) {
    SignatureAlgorithm algorithm = algorithm(key.record());
    jws.verify(
        KeyType.joseName(algorithm),
        key.serial(),
        (input, signature) -> verifies(key, algorithm, Octets.of(input), Octets.of(signature)),
        check);
  }

  private static boolean verifies(
      Ring.KeySet key, SignatureAlgorithm algorithm, Octets input, Octets signature) {
    return switch (KeyType.of(key)) {
      case RSA ->
          SignatureVerifier.verify(
              Engines.best().publicPower(),
              key.modulus(),
              key.publicExponent(),
              algorithm,
              MessageVerifier.digest(algorithm, input),
              signature);
      case ED25519 -> MessageVerifier.verify(key.verificationKey(), algorithm, input, signature);
    };
  }
}
