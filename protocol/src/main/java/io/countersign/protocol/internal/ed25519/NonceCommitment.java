package io.countersign.protocol.internal.ed25519;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A signer's commitments to its two nonces. */
public record NonceCommitment(Point hiding, Point binding) {
  public static final int BYTES = 2 * Point.BYTES;

  /**
   * @throws IllegalArgumentException as {@link Point#decode(byte[])}
   */
  public static NonceCommitment decode(byte[] bytes) {
    return new NonceCommitment(
        Point.decode(Arrays.copyOf(bytes, Point.BYTES)),
        Point.decode(Arrays.copyOfRange(bytes, Point.BYTES, bytes.length)));
  }

  /** Returns the signer's share of the group commitment. */
  Point share(BigInteger bindingFactor) {
    return hiding.plus(binding.times(bindingFactor));
  }

  public byte[] encode() {
    return ByteBuffer.allocate(BYTES).put(hiding.encode()).put(binding.encode()).array();
  }
}
