package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.Optional;

/**
 * The inverse of a public number by {@link Euclid}, extended (Knuth 4.5.2, Algorithm X). Every
 * signature needs one (CRYPTO.md 1.5) and every proof's verification; libcrypto's and Java's take
 * one step at a time, and several times as long.
 *
 * <p>Timing: shows both numbers.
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
   * {@code x^-1 mod n}, from 0 to n - 1; empty if x is no unit.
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

  /** Signs alternate in the cofactors as in s and t, so that sizes only add. */
  private void add(long a, long b, long c, long d) {
    long carryS = 0;
    long carryT = 0;
    for (int i = 0; i < used; i++) {
      long x = s[i] & WORD;
      long y = t[i] & WORD;
      // Two products of 31 and 32 bits and a carry: within 64 bits without a sign.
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
