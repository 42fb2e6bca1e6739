package io.countersign.deploy.client;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.Wire;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.SequenceInputStream;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * A document of any length after one streaming pass: its digests, and its bytes if they are few
 * enough to send.
 *
 * @param size bytes, or {@link SigningRequest#SIZE_UNKNOWN}
 * @param digests by name of the hash function
 * @param content the bytes, if there are at most {@link Wire#MAX_CONTENT}, or if they are a
 *     TBSCertList of at most {@link LargeContent#MAX_BYTES}
 */
public record Document(long size, Map<String, Octets> digests, Optional<Octets> content) {
  private static final int DER_SEQUENCE = 0x30;

  public Document {
    digests = Map.copyOf(digests);
  }

  /**
   * A document of which only the digest is known. Only a key that signs any bytes accepts it.
   *
   * @throws IllegalArgumentException if the digest has not the length of the algorithm's hash
   */
  public static Document ofDigest(SignatureAlgorithm algorithm, Octets digest) {
    if (digest.length() != algorithm.digestLength()) {
      throw new IllegalArgumentException(
          "a %s digest has %d bytes, got %d"
              .formatted(algorithm.hashAlgorithm(), algorithm.digestLength(), digest.length()));
    }
    return new Document(
        SigningRequest.SIZE_UNKNOWN, Map.of(algorithm.hashAlgorithm(), digest), Optional.empty());
  }

  /**
   * Reads the stream to its end.
   *
   * @param hashes the names of the hash functions to compute
   */
  public static Document read(InputStream in, Collection<String> hashes) throws IOException {
    PushbackInputStream rest = new PushbackInputStream(in);
    int first = rest.read();
    if (first >= 0) {
      rest.unread(first);
    }
    byte[] head = rest.readNBytes(first == DER_SEQUENCE ? LargeContent.MAX_BYTES : 0);
    InputStream whole = new SequenceInputStream(new ByteArrayInputStream(head), unclosed(rest));
    DocumentDigests read = DocumentDigests.read(whole, hashes);
    return new Document(
        read.size(),
        read.digests(),
        read.content().or(() -> read.size() == head.length ? crl(head) : Optional.empty()));
  }

  /** A {@link SequenceInputStream} closes each part at its end; this one is the caller's. */
  private static InputStream unclosed(InputStream in) {
    return new FilterInputStream(in) {
      @Override
      public void close() {}
    };
  }

  private static Optional<Octets> crl(byte[] bytes) {
    Octets content = Octets.of(bytes);
    try {
      TbsCrl.of(content).forEachEntry(entry -> {});
      return Optional.of(content);
    } catch (IllegalArgumentException other) {
      return Optional.empty();
    }
  }

  /** Returns the digest under the algorithm's hash function. */
  public Octets digest(SignatureAlgorithm algorithm) {
    Octets digest = digests.get(algorithm.hashAlgorithm());
    if (digest == null) {
      throw new IllegalStateException("no " + algorithm.hashAlgorithm() + " was asked for");
    }
    return digest;
  }
}
