package io.countersign.protocol.evidence;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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
    return Jws.unsigned(
        joseName(algorithm(key.record())), type, Ring.serial(key.publicKey()), payload);
  }

  /**
   * @throws EvidenceException with the given check name if the key did not sign it
   */
  static void verify(Ring.KeySet key, Jws jws, String check) {
    SignatureAlgorithm algorithm = algorithm(key.record());
    jws.verify(
        joseName(algorithm),
        Ring.serial(key.publicKey()),
        (input, signature) ->
            SignatureVerifier.verify(
                Engines.best().publicPower(),
                key.modulus(),
                key.publicExponent(),
                algorithm,
                digest(algorithm, input),
                Octets.of(signature)),
        check);
  }

  private static Octets digest(SignatureAlgorithm algorithm, byte[] input) {
    try {
      return Octets.of(MessageDigest.getInstance(algorithm.hashAlgorithm()).digest(input));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + algorithm.hashAlgorithm(), e);
    }
  }

  /** Returns the JWS algorithm name (RFC 7518, section 3.1). */
  private static String joseName(SignatureAlgorithm algorithm) {
    return (algorithm.isPss() ? "PS" : "RS") + algorithm.digestLength() * Byte.SIZE;
  }
}
