package io.countersign.protocol.internal.ed25519;

import java.math.BigInteger;

/**
 * A point in extended coordinates (RFC 8032, section 5.1), for verifiers without libsodium. Its
 * timing depends on its inputs.
 */
record JavaPoint(BigInteger x, BigInteger y, BigInteger z, BigInteger t) {
  private static final BigInteger P =
      BigInteger.ONE.shiftLeft(255).subtract(BigInteger.valueOf(19));
  private static final BigInteger D =
      product(BigInteger.valueOf(-121665), BigInteger.valueOf(121666).modInverse(P));
  private static final BigInteger ROOT_OF_MINUS_ONE = BigInteger.TWO.modPow(P.shiftRight(2), P);
  private static final int SIGN = 255;

  /** Decodes a point that is known to be on the curve. */
  static JavaPoint of(byte[] encoded) {
    BigInteger number = Scalars.number(encoded);
    BigInteger y = number.clearBit(SIGN);
    BigInteger yy = product(y, y);
    BigInteger xx =
        product(yy.subtract(BigInteger.ONE), product(D, yy).add(BigInteger.ONE).modInverse(P));
    BigInteger x = xx.modPow(P.shiftRight(3).add(BigInteger.ONE), P);
    if (!product(x, x).equals(xx)) {
      x = product(x, ROOT_OF_MINUS_ONE);
    }
    if (x.testBit(0) != number.testBit(SIGN)) {
      x = P.subtract(x);
    }
    return new JavaPoint(x, y, BigInteger.ONE, product(x, y));
  }

  byte[] encode() {
    BigInteger inverse = z.modInverse(P);
    BigInteger affine = product(y, inverse);
    return Scalars.littleEndian(product(x, inverse).testBit(0) ? affine.setBit(SIGN) : affine);
  }

  JavaPoint plus(JavaPoint other) {
    BigInteger a = product(y.subtract(x), other.y.subtract(other.x));
    BigInteger b = product(y.add(x), other.y.add(other.x));
    BigInteger c = product(t.multiply(D).shiftLeft(1), other.t);
    BigInteger d = product(z.shiftLeft(1), other.z);
    BigInteger e = b.subtract(a);
    BigInteger f = d.subtract(c);
    BigInteger g = d.add(c);
    BigInteger h = b.add(a);
    return new JavaPoint(product(e, f), product(g, h), product(f, g), product(e, h));
  }

  /**
   * @param scalar positive
   */
  JavaPoint times(BigInteger scalar) {
    JavaPoint result = this;
    for (int bit = scalar.bitLength() - 2; bit >= 0; bit--) {
      result = result.plus(result);
      if (scalar.testBit(bit)) {
        result = result.plus(this);
      }
    }
    return result;
  }

  private static BigInteger product(BigInteger a, BigInteger b) {
    return a.multiply(b).mod(P);
  }
}
