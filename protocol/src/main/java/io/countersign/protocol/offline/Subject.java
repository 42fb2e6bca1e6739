package io.countersign.protocol.offline;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;

/**
 * The document being verified, given by its size and digests.
 *
 * @param size in bytes
 * @param digest returns its hash under an algorithm's hash function
 */
public record Subject(long size, Function<SignatureAlgorithm, Octets> digest) {
  /**
   * Requires that this is the request's document.
   *
   * @throws EvidenceException {@code request:digest}
   */
  void requireOf(SigningRequest request) {
    Octets own = digest.apply(request.algorithm());
    if (!request.matches(size, own)) {
      throw new EvidenceException(
          "request:digest",
          "the evidence is of another document: '%s' has digest %s, this one %s (%d bytes)"
              .formatted(request.name(), request.digest(), own, size));
    }
  }

  /**
   * Requires a valid standard RSA signature of this document.
   *
   * @throws EvidenceException {@code signature} if it is invalid, {@code signature:key} if another
   *     key made it, {@code signature:algorithm} if it uses another algorithm than requested
   */
  void requireSigned(Ring ring, Ring.KeySet key, SignatureAlgorithm algorithm, Octets signature) {
    Optional<SignatureAlgorithm> found = algorithm(key, signature);
    if (found.isPresent() && found.get() != algorithm) {
      throw new EvidenceException(
          "signature:algorithm",
          "the signature is %s, the request wants %s: the evidence is for another signature"
              .formatted(found.get().label(), algorithm.label()));
    }
    if (found.isPresent()) {
      return;
    }
    Optional<Ring.KeySet> other =
        ring.keys().stream().filter(k -> algorithm(k, signature).isPresent()).findFirst();
    if (other.isPresent() || signature.length() != (key.modulusBits() + 7) / 8) {
      throw new EvidenceException(
          "signature:key",
          "the signature was made with "
              + other.map(k -> "key " + k.name()).orElse("another key")
              + ", the request is for key "
              + key.name());
    }
    throw new EvidenceException(
        "signature", "the document or the signature was changed, or another key made it");
  }

  private Optional<SignatureAlgorithm> algorithm(Ring.KeySet key, Octets signature) {
    return Arrays.stream(SignatureAlgorithm.values())
        .filter(
            algorithm ->
                SignatureVerifier.verify(
                    key.modulus(),
                    key.publicExponent(),
                    algorithm,
                    digest.apply(algorithm),
                    signature))
        .findFirst();
  }
}
