package io.countersign.client.internal.tool;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.Wire;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;

/**
 * Hashes one message that arrives in parts, and keeps its bytes while a request can enclose them.
 */
public final class MessageBuffer {
  private final SignatureAlgorithm algorithm;
  private final MessageDigest digest;
  private final ByteArrayOutputStream content = new ByteArrayOutputStream();
  private long size;

  public MessageBuffer(SignatureAlgorithm algorithm) {
    this.algorithm = algorithm;
    try {
      digest = MessageDigest.getInstance(algorithm.hashAlgorithm());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + algorithm.hashAlgorithm(), e);
    }
  }

  public void update(byte[] bytes, int offset, int length) {
    digest.update(bytes, offset, length);
    size += length;
    if (size <= Wire.MAX_CONTENT) {
      content.write(bytes, offset, length);
    }
  }

  public boolean isEmpty() {
    return size == 0;
  }

  /** Returns the message. The buffer must not be used afterwards. */
  public Message finish() {
    return new Message(
        algorithm,
        Octets.of(digest.digest()),
        size,
        size <= Wire.MAX_CONTENT
            ? Optional.of(Octets.of(content.toByteArray()))
            : Optional.empty());
  }
}
