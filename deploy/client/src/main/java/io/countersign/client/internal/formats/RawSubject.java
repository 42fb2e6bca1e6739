package io.countersign.client.internal.formats;

import io.countersign.client.internal.PendingRequests;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the subject (the description of the file) for a raw signature's request, so that approvers
 * see the file's SHA-256 when another hash is signed.
 */
public final class RawSubject {
  public static final String FORMAT = "raw";
  private static final String SHA256 = "SHA-256";

  private RawSubject() {}

  /** Returns the hash functions with which to read the file. */
  public static List<String> hashes(SignatureAlgorithm algorithm) {
    return List.of(algorithm.hashAlgorithm(), SHA256);
  }

  /**
   * Returns the subject; empty if the file's SHA-256 is unknown, or is the request's digest anyway.
   */
  public static Optional<FileSubject> of(
      String name, SignatureAlgorithm algorithm, long size, Map<String, Octets> digests) {
    Octets sha256 = digests.get(SHA256);
    return sha256 == null || algorithm.hashAlgorithm().equals(SHA256)
        ? Optional.empty()
        : Optional.of(of(name, size, sha256));
  }

  public static FileSubject of(String name, long size, Octets sha256) {
    return new FileSubject(PendingRequests.printable(name), size, sha256.hex(), FORMAT, Map.of());
  }
}
