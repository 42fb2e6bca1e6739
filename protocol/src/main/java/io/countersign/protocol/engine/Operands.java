package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.Jacobi;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.math.BigInteger;
import java.util.Arrays;

/**
 * Argument checks that every engine makes before it uses a secret, so that all engines reject the
 * same input with the same message. Messages give an operand's size but not its digits.
 */
final class Operands {
  /** Proof challenges are SHA-256 values. */
  private static final int CHALLENGE_BITS = 256;

  /** A generous upper bound: a proof nonce for a 4096-bit key has 4096 + 384 bits. */
  private static final int SECRET_BITS_MAX = 1 << 16;

  private static final BigInteger SMALLEST_MODULUS = BigInteger.valueOf(5);

  private Operands() {}

  static void checkModulus(BigInteger modulus) {
    if (!modulus.testBit(0) || modulus.compareTo(SMALLEST_MODULUS) < 0) {
      throw new IllegalArgumentException(
          "modulus must be odd and at least 5, got "
              + (modulus.testBit(0) ? "an odd" : "an even")
              + " number of "
              + modulus.bitLength()
              + " bits, sign "
              + modulus.signum());
    }
  }

  /** Requires the base of a secret exponentiation to be in 2..N-2 and coprime to N. */
  static void checkBase(BigInteger base, BigInteger modulus) {
    if (base.compareTo(BigInteger.TWO) < 0
        || base.compareTo(modulus.subtract(BigInteger.TWO)) > 0) {
      throw new IllegalArgumentException(
          "base must be in 2..N-2, got "
              + place(base, modulus)
              + ", N has "
              + modulus.bitLength()
              + " bits");
    }
    if (Jacobi.symbol(base, modulus) == 0) {
      throw new IllegalArgumentException("base must be coprime to N, got a common factor");
    }
  }

  static void checkChallenge(BigInteger c) {
    if (c.signum() < 0 || c.bitLength() > CHALLENGE_BITS) {
      throw new IllegalArgumentException(
          "challenge must be in 0..2^256-1, got a number of "
              + c.bitLength()
              + " bits, sign "
              + c.signum());
    }
  }

  static void checkBits(int bits) {
    if (bits < 1 || bits > SECRET_BITS_MAX) {
      throw new IllegalArgumentException(
          "a secret's bound must be in 1.." + SECRET_BITS_MAX + " bits, got " + bits);
    }
  }

  static void checkSameBits(SecretInteger secret, int bits) {
    if (secret.bits() != bits) {
      throw new IllegalArgumentException(
          "need a secret with a bound of " + bits + " bits, got " + secret.bits());
    }
  }

  static void checkFactor(BigInteger factor) {
    if (factor.signum() < 0) {
      throw new IllegalArgumentException("a secret's factor must not be negative");
    }
  }

  /** The bound of {@code a * m + r}. */
  static int blendedBits(int a, int m, int r) {
    return Math.max(a + m, r) + 1;
  }

  static int bytes(int bits) {
    return (bits + 7) / 8;
  }

  /** Returns a mask for the bits in use in the most significant byte. */
  static int topMask(int bits) {
    return 0xff >>> (8 * bytes(bits) - bits);
  }

  /**
   * Returns a copy of a secret, padded to the full length of its bound. The caller wipes it.
   *
   * @throws IllegalArgumentException if it does not fit
   */
  static byte[] fixedLength(byte[] magnitude, int bits) {
    byte[] bytes = new byte[bytes(bits)];
    int kept = Math.min(magnitude.length, bytes.length);
    int overflow = 0;
    for (int i = 0; i < magnitude.length - kept; i++) {
      overflow |= magnitude[i];
    }
    System.arraycopy(magnitude, magnitude.length - kept, bytes, bytes.length - kept, kept);
    overflow |= bytes[0] & 0xff & ~topMask(bits);
    if (overflow != 0) {
      Arrays.fill(bytes, (byte) 0);
      throw new IllegalArgumentException("secret does not fit in " + bits + " bits");
    }
    return bytes;
  }

  /**
   * Returns the base, or its inverse if the exponent is negative.
   *
   * @throws IllegalArgumentException if that inverse does not exist
   */
  static BigInteger invertIfNegative(BigInteger base, BigInteger exponent, BigInteger modulus) {
    if (exponent.signum() >= 0) {
      return base;
    }
    if (Jacobi.symbol(base, modulus) == 0) {
      throw noUnit();
    }
    return base.modInverse(modulus);
  }

  static IllegalArgumentException noUnit() {
    return new IllegalArgumentException(
        "base must be coprime to N for a negative exponent, got a common factor");
  }

  static IllegalArgumentException tooLong(int bits) {
    return new IllegalArgumentException("secret does not fit in " + bits + " bits");
  }

  static IllegalArgumentException zeroExponent() {
    return new IllegalArgumentException("secret exponent must be at least 1, got 0");
  }

  static IllegalStateException closed() {
    return new IllegalStateException("secret was closed");
  }

  static IllegalArgumentException foreign(String engine) {
    return new IllegalArgumentException(
        "a secret of the engine " + engine + " takes only secrets of that engine");
  }

  private static String place(BigInteger base, BigInteger modulus) {
    if (base.signum() < 0) {
      return "a negative number";
    }
    if (base.compareTo(BigInteger.TWO) < 0) {
      return base.toString();
    }
    return base.compareTo(modulus) < 0 ? "N-1" : "N or more";
  }
}
