package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/**
 * Lehmer's variant of Euclid's algorithm, in which the leading 62 bits determine about 18 steps at
 * once (Knuth, The Art of Computer Programming, volume 2, 4.5.2, Algorithm L). A step is {@code (u,
 * v) = (v, u - q v)}; subclasses observe the steps.
 *
 * <p>Timing: depends on both numbers. Single-use and not thread-safe.
 */
abstract sealed class Euclid permits Jacobi, ModularInverse {
  private static final int LEADING_BITS = 62;
  static final long WORD = 0xffff_ffffL;
  private static final long COFACTOR_MAX = 1L << 31;

  /**
   * The two numbers in 32-bit words, least significant first; {@code u >= v}, and u has {@code
   * length} words.
   */
  private int[] u;

  private int[] v;
  private int length;

  /** Cofactors of the pending steps: {@code u' = a u + b v} and {@code v' = c u + d v}. */
  private long a;

  private long b;
  private long c;
  private long d;

  Euclid(BigInteger larger, BigInteger smaller) {
    length = wordsOf(larger);
    u = words(larger, length);
    v = words(smaller, length);
  }

  /** Called for each step with the lowest bits of its quotient. */
  abstract void stepped(int quotient);

  /**
   * Called when a batch of steps has been applied as {@code (u, v) = (a u + b v, c u + d v)}. All
   * four cofactors are below 2^31 in magnitude.
   */
  void combined(long a, long b, long c, long d) {}

  /** Called instead of {@link #combined} for a single step, whose quotient may have any size. */
  void divided(BigInteger quotient) {}

  /** Runs the algorithm and returns true if the two numbers are coprime. */
  final boolean run() {
    while (length > 2) {
      if (cofactors()) {
        combine(u, v, length, a, b, c, d);
        combined(a, b, c, d);
      } else if (!divide()) {
        return false;
      }
      while (length > 0 && u[length - 1] == 0) {
        length--;
      }
    }
    long x = value(u);
    long y = value(v);
    while (y != 0) {
      long quotient = Long.divideUnsigned(x, y);
      stepped((int) quotient);
      if (Long.compareUnsigned(quotient, COFACTOR_MAX) < 0) {
        combined(0, 1, 1, -quotient);
      } else {
        divided(new BigInteger(Long.toUnsignedString(quotient)));
      }
      long remainder = x - quotient * y;
      x = y;
      y = remainder;
    }
    return x == 1;
  }

  /** Computes the steps that the leading bits determine; returns false if there are none. */
  private boolean cofactors() {
    int spare = Integer.numberOfLeadingZeros(u[length - 1]);
    long x = leading(u, spare);
    long y = leading(v, spare);
    a = 1;
    b = 0;
    c = 0;
    d = 1;
    while (y > 0) {
      // An estimate, checked below. The C1 compiler implements long division as a slow call.
      long quotient = (long) ((double) x / (double) y);
      if (quotient >= COFACTOR_MAX) {
        break;
      }
      long nextC = a - quotient * c;
      long nextD = b - quotient * d;
      if (Math.abs(nextC) >= COFACTOR_MAX || Math.abs(nextD) >= COFACTOR_MAX) {
        break;
      }
      long remainder = x - quotient * y;
      // It must be the quotient of (x + a) / (y + c) and of (x + b) / (y + d), between which u / v
      // lies.
      if (!isBelow(remainder + nextC, y + c) || !isBelow(remainder + nextD, y + d)) {
        break;
      }
      stepped((int) quotient);
      x = y;
      y = remainder;
      a = c;
      c = nextC;
      b = d;
      d = nextD;
    }
    return b != 0;
  }

  private static boolean isBelow(long remainder, long divisor) {
    return remainder >= 0 && remainder < divisor;
  }

  /** Returns the 62 bits that start at the position of u's highest set bit. */
  private long leading(int[] words, int spare) {
    long high = ((words[length - 1] & WORD) << 32) | (words[length - 2] & WORD);
    long shifted =
        spare == 0 ? high : (high << spare) | ((words[length - 3] & WORD) >>> (32 - spare));
    return shifted >>> (Long.SIZE - LEADING_BITS);
  }

  private static void combine(int[] u, int[] v, int length, long a, long b, long c, long d) {
    long carryU = 0;
    long carryV = 0;
    for (int i = 0; i < length; i++) {
      long x = u[i] & WORD;
      long y = v[i] & WORD;
      // Products of 31 and 32 bits of opposite sign: the sums stay within 64 bits.
      long sumU = a * x + b * y + carryU;
      long sumV = c * x + d * y + carryV;
      u[i] = (int) sumU;
      v[i] = (int) sumV;
      carryU = sumU >> 32;
      carryV = sumV >> 32;
    }
  }

  /** Takes one full step, {@code (u, v) = (v, u mod v)}; returns false if v is already 0. */
  private boolean divide() {
    BigInteger divisor = big(v, length);
    if (divisor.signum() == 0) {
      return false;
    }
    BigInteger[] division = big(u, length).divideAndRemainder(divisor);
    stepped(division[0].intValue());
    divided(division[0]);
    length = wordsOf(divisor);
    u = words(divisor, length);
    v = words(division[1], length);
    return true;
  }

  static BigInteger big(int[] words, int length) {
    byte[] octets = new byte[4 * length];
    for (int i = 0; i < octets.length; i++) {
      octets[octets.length - 1 - i] = (byte) (words[i / 4] >>> (8 * (i % 4)));
    }
    return new BigInteger(1, octets);
  }

  static int wordsOf(BigInteger value) {
    return Math.max(1, (value.bitLength() + 31) / 32);
  }

  static int[] words(BigInteger value, int length) {
    byte[] octets = BigEndian.encode(value, 4 * length);
    int[] words = new int[length];
    for (int i = 0; i < octets.length; i++) {
      words[i / 4] |= (octets[octets.length - 1 - i] & 0xff) << (8 * (i % 4));
    }
    return words;
  }

  private long value(int[] words) {
    long value = 0;
    for (int i = length - 1; i >= 0; i--) {
      value = (value << 32) | (words[i] & WORD);
    }
    return value;
  }
}
