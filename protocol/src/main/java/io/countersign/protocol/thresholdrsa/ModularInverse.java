package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.Optional;

/**
 * Computes modular inverses of public numbers with the extended form of {@link Euclid} (Knuth
 * 4.5.2, Algorithm X). Combining a signature and verifying a proof each need one, and the
 * implementations in libcrypto and the JDK are several times slower.
 *
 * <p>Timing: depends on both numbers.
 */
public final class ModularInverse extends Euclid {
  /**
   * {@code u = -s x} and {@code v = t x} modulo n; each step changes both signs. Words of 32 bits,
   * {@code s <= t <= n}.
   */
  private int[] s;

  private int[] t;
  private int used = 1;
  private boolean negative = true;

  private ModularInverse(BigInteger n, BigInteger x) {
    super(n, x);
    s = new int[wordsOf(n)];
    t = words(BigInteger.ONE, s.length);
  }

  /**
   * Returns {@code x^-1 mod n} in [0, n), or empty if x has no inverse.
   *
   * @param x any integer
   * @throws ArithmeticException if n is not positive
   */
  public static Optional<BigInteger> of(BigInteger x, BigInteger n) {
    ModularInverse steps = new ModularInverse(n, x.mod(n));
    if (!steps.run()) {
      return Optional.empty();
    }
    BigInteger size = big(steps.s, steps.used);
    return Optional.of((steps.negative ? size.negate() : size).mod(n));
  }

  @Override
  void stepped(int quotient) {
    negative = !negative;
  }

  @Override
  void combined(long a, long b, long c, long d) {
    add(Math.abs(a), Math.abs(b), Math.abs(c), Math.abs(d));
  }

  /**
   * Updates s and t. Signs alternate in the cofactors as they do in s and t, so magnitudes only
   * add.
   */
  private void add(long a, long b, long c, long d) {
    long carryS = 0;
    long carryT = 0;
    for (int i = 0; i < used; i++) {
      long x = s[i] & WORD;
      long y = t[i] & WORD;
      // Two products of 31 and 32 bits plus a carry fit in 64 unsigned bits.
      long sumS = a * x + b * y + carryS;
      long sumT = c * x + d * y + carryT;
      s[i] = (int) sumS;
      t[i] = (int) sumT;
      carryS = sumS >>> 32;
      carryT = sumT >>> 32;
    }
    if (carryT != 0) {
      s[used] = (int) carryS;
      t[used++] = (int) carryT;
    }
  }

  @Override
  void divided(BigInteger quotient) {
    BigInteger next = big(s, used).add(quotient.multiply(big(t, used)));
    s = t;
    t = words(next, s.length);
    used = wordsOf(next);
  }
}
