package io.countersign.deploy.client;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.Wire;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A document read once as a stream, of any length: its digests, and its octets as long as they are
 * few enough to travel.
 *
 * @param size bytes, or {@link SigningRequest#SIZE_UNKNOWN}
 * @param digests by the name of the hash function
 * @param content the octets, if there are at most {@link Wire#MAX_CONTENT}
 */
public record Document(long size, Map<String, Octets> digests, Optional<Octets> content) {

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
   * Reads to the end of the stream.
   *
   * @param hashes names of the hash functions wanted
   */
  public static Document read(InputStream in, Collection<String> hashes) throws IOException {
    DocumentDigests read = DocumentDigests.read(in, hashes);
    return new Document(read.size(), read.digests(), read.content());
  }

  /** Its digest under an algorithm's hash function. */
  public Octets digest(SignatureAlgorithm algorithm) {
    Octets digest = digests.get(algorithm.hashAlgorithm());
    if (digest == null) {
      throw new IllegalStateException("no " + algorithm.hashAlgorithm() + " was asked for");
    }
    return digest;
  }

}
