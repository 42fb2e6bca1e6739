package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/**
 * Computes the public offsets that signers add to their shares of a reshared RSA key. The offsets
 * of any t signers combine to the row's public remainder, which saves the combiner an
 * exponentiation.
 *
 * <p>An offset is so large that it alone decides the sign and length of the sum. With the bare
 * remainder, the sum would be the private exponent D less the other shares, which corrupt devices
 * can choose: its sign would compare D with a number of their choice.
 */
final class ShareOffsets {
  private ShareOffsets() {}

  static BigInteger of(PublicRecord record, int row, int device) {
    BigInteger pub = record.pub().get(record.phf().index(row));
    int bits = Math.max(record.shareBits(), pub.abs().bitLength()) + 1;
    // No multiple of this step is closer than 2^bits to a power of two.
    BigInteger step = BigInteger.valueOf(3).shiftLeft(bits);
    if (record.family().isPolynomial()) {
      return pub.add(step.multiply(BigInteger.valueOf(device)));
    }
    return record.phf().colour(row, device) == 0
        ? pub.subtract(step.multiply(BigInteger.valueOf(record.threshold().t() - 1L)))
        : step;
  }
}
