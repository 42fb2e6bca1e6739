package io.countersign.client.internal.tool;

import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.util.Optional;

/**
 * What a tool wants signed.
 *
 * @param size in bytes, or {@link SigningRequest#SIZE_UNKNOWN}
 * @param content the bytes, if the tool gave them and a request can enclose them
 */
public record Message(
    SignatureAlgorithm algorithm, Octets digest, long size, Optional<Octets> content) {
  /** Returns a message that the tool has hashed itself. */
  public static Message ofDigest(SignatureAlgorithm algorithm, Octets digest) {
    return new Message(algorithm, digest, SigningRequest.SIZE_UNKNOWN, Optional.empty());
  }
}
