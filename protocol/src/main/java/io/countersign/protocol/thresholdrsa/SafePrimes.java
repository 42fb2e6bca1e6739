package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The two secret safe primes of a new key. They have equal length and their top two bits set, so N
 * has exactly twice as many bits. They exist only in the dealing process and can be dealt once.
 * {@link SafePrimeSearch} finds them.
 *
 * <p>Secrets: p and q. BigIntegers cannot be wiped, so the dealing process must exit afterwards.
 * Timing: the search reveals how many candidates were tried, and how long the tests of the chosen
 * ones took.
 */
public final class SafePrimes {
  private final BigInteger p;
  private final BigInteger q;
  private final AtomicBoolean dealt = new AtomicBoolean();

  private SafePrimes(BigInteger p, BigInteger q) {
    this.p = p;
    this.q = q;
  }

  /**
   * Wraps two safe primes without testing their primality.
   *
   * @throws IllegalArgumentException if they are equal, of different length or not 3 mod 4
   */
  static SafePrimes of(BigInteger p, BigInteger q) {
    if (p.equals(q) || p.bitLength() != q.bitLength()) {
      throw new IllegalArgumentException(
          "need two different primes of one length, got %d and %d bits"
              .formatted(p.bitLength(), q.bitLength()));
    }
    if ((p.intValue() & 3) != 3 || (q.intValue() & 3) != 3) {
      throw new IllegalArgumentException("need p and q to be 3 modulo 4");
    }
    return new SafePrimes(p, q);
  }

  BigInteger p() {
    return p;
  }

  BigInteger q() {
    return q;
  }

  /**
   * Marks them as dealt.
   *
   * @throws IllegalStateException if they were before
   */
  void take() {
    if (dealt.getAndSet(true)) {
      throw new IllegalStateException("these primes were dealt before; a key is dealt once");
    }
  }

  @Override
  public String toString() {
    return "SafePrimes[" + p.bitLength() + " bits each, redacted]";
  }
}
