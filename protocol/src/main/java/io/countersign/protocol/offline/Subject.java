package io.countersign.protocol.offline;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The document being verified, given by its size and digests.
 *
 * @param size in bytes
 * @param digest returns its hash under an algorithm's hash function
 * @param content returns its bytes, for an Ed25519 signature. Without them, such a signature is not
 *     verified, and evidence shows only what the t devices state
 */
public record Subject(
    long size, Function<SignatureAlgorithm, Octets> digest, Supplier<Optional<Octets>> content) {
  /** Creates a document that is known only by its digests. */
  public Subject(long size, Function<SignatureAlgorithm, Octets> digest) {
    this(size, digest, Optional::empty);
  }

  /**
   * Requires that this is the request's document.
   *
   * @throws EvidenceException {@code request:digest}
   */
  void requireOf(SigningRequest request) {
    if (!KeyType.of(request.algorithm()).signsDigest()
        && (request.size() < 0 || request.size() > LargeContent.limit(request.purpose()))) {
      throw new EvidenceException("request:digest", "no Ed25519 key signs a document of this size");
    }
    Octets own = digest.apply(request.algorithm());
    if (!request.matches(size, own)) {
      throw new EvidenceException(
          "request:digest",
          "the evidence is of another document: '%s' has digest %s, this one %s (%d bytes)"
              .formatted(request.name(), request.digest(), own, size));
    }
  }

  /**
   * Returns true if this is the request's document, with all that verifying its signature needs.
   */
  boolean isWholeDocumentOf(SigningRequest request) {
    return (KeyType.of(request.algorithm()).signsDigest() || content.get().isPresent())
        && request.matches(size, digest.apply(request.algorithm()));
  }

  /**
   * Requires a valid standard RSA signature of this document.
   *
   * @throws EvidenceException {@code signature} if it is invalid, {@code signature:key} if another
   *     key made it, {@code signature:algorithm} if it uses another algorithm than requested
   */
  void requireSigned(Ring ring, Ring.KeySet key, SignatureAlgorithm algorithm, Octets signature) {
    if (!KeyType.of(key).signsDigest() && content.get().isEmpty()) {
      throw new EvidenceException(
          "signature",
          "an Ed25519 signature verifies only with its whole document, of at most 1 MiB: give that to 'countersign verify'");
    }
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
    if (other.isPresent() || signature.length() != KeyType.signatureBytes(key)) {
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
    return switch (KeyType.of(key)) {
      case RSA ->
          KeyType.RSA.algorithms().stream()
              .filter(algorithm ->
                  SignatureVerifier.verify(
                      key.modulus(),
                      key.publicExponent(),
                      algorithm,
                      digest.apply(algorithm),
                      signature))
              .findFirst();
      case ED25519 ->
          content
              .get()
              .filter(message ->
                  MessageVerifier.verify(
                      key.verificationKey(), SignatureAlgorithm.ED25519, message, signature))
              .map(message -> SignatureAlgorithm.ED25519);
    };
  }
}
