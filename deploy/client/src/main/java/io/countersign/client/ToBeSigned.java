package io.countersign.client;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.PendingRequests;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import java.io.IOException;
import java.io.InputStream;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Optional;

/**
 * The bytes that a key is asked to sign, or their digest alone.
 *
 * @param name the name that approvers see
 * @param purpose {@code document}, or the type of the content, such as {@code x509} or {@code cms}
 * @param size in bytes, or -1 if only the digest is known
 * @param digest under the algorithm's hash function
 * @param content the bytes, which every purpose but {@code document} needs
 * @param subject the file that the bytes were made from. It is not sent to a ring whose members may
 *     be too old to read it
 */
public record ToBeSigned(
    String name,
    String purpose,
    SignatureAlgorithm algorithm,
    long size,
    Octets digest,
    Optional<Octets> content,
    Optional<FileSubject> subject) {
  /**
   * Replaces the characters that a request's name cannot hold.
   *
   * @throws IllegalArgumentException if the digest, the size and the content do not agree
   */
  public ToBeSigned {
    name = PendingRequests.printable(name);
    if (digest.length() != algorithm.digestLength()) {
      throw new IllegalArgumentException(
          "%s needs a digest of %d bytes, got %d"
              .formatted(algorithm.label(), algorithm.digestLength(), digest.length()));
    }
    if (content.isPresent()
        && (content.get().length() != size
            || !DocumentDigests.hash(algorithm.hashAlgorithm(), content.get().toByteArray())
                .equals(digest))) {
      throw new IllegalArgumentException("the content does not have the given size and digest");
    }
  }

  /** Creates one without a subject. */
  public ToBeSigned(
      String name,
      String purpose,
      SignatureAlgorithm algorithm,
      long size,
      Octets digest,
      Optional<Octets> content) {
    this(name, purpose, algorithm, size, digest, content, Optional.empty());
  }

  /** Encloses the bytes, so that devices and approvers see them. */
  public static ToBeSigned of(
      String name, String purpose, SignatureAlgorithm algorithm, byte[] content) {
    Octets digest = DocumentDigests.hash(algorithm.hashAlgorithm(), content);
    return new ToBeSigned(
        name, purpose, algorithm, content.length, digest, Optional.of(Octets.of(content)));
  }

  /** Reads a document of any length. Up to 1 MiB is enclosed; a longer one goes by its digest. */
  public static ToBeSigned read(String name, SignatureAlgorithm algorithm, InputStream document)
      throws IOException {
    DocumentDigests read = DocumentDigests.read(document, List.of(algorithm.hashAlgorithm()));
    Octets digest = read.digests().values().iterator().next();
    return new ToBeSigned(name, Purposes.DOCUMENT, algorithm, read.size(), digest, read.content());
  }

  /** Stands for a document of which only the digest is known. */
  public static ToBeSigned ofDigest(String name, SignatureAlgorithm algorithm, Octets digest) {
    return new ToBeSigned(
        name, Purposes.DOCUMENT, algorithm, SigningRequest.SIZE_UNKNOWN, digest, Optional.empty());
  }

  /** Returns a copy with another purpose. */
  public ToBeSigned withPurpose(String other) {
    return new ToBeSigned(name, other, algorithm, size, digest, content, subject);
  }

  /** Returns a copy that names the file from which the bytes were made. */
  public ToBeSigned withSubject(FileSubject file) {
    return new ToBeSigned(name, purpose, algorithm, size, digest, content, Optional.of(file));
  }

  /** Returns true if the bytes are a valid signature of this under the key. */
  public boolean isSignedBy(RSAPublicKey key, Octets signature) {
    return SignatureVerifier.verify(
        key.getModulus(), key.getPublicExponent(), algorithm, digest, signature);
  }

  /** As the other overload, for either type of key. Ed25519 needs the content. */
  public boolean isSignedBy(PublicKey key, Octets signature) {
    return key instanceof RSAPublicKey rsa
        ? isSignedBy(rsa, signature)
        : content
            .filter(message -> MessageVerifier.verify(key, algorithm, message, signature))
            .isPresent();
  }
}
