package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/**
 * The group G of signed quadratic residues modulo N = pq, p = q = 3 mod 4 (Hofheinz and Kiltz
 * 2009): the smaller of y and N - y for every square y, with the product |ab mod N|. Anyone can
 * test membership: {@code 0 < y <= (N-1)/2} and Jacobi(y/N) = +1.
 *
 * <p>Timing: not constant; for public values only. Immutable.
 */
public final class SignedQuadraticResidues extends ValueGroup {
  private final BigInteger half;

  /**
   * Creates the group of a modulus.
   *
   * @param modulus odd and at least 3
   * @param power exponentiation of public values
   * @throws IllegalArgumentException if the modulus is even or below 3
   */
  public SignedQuadraticResidues(BigInteger modulus, ModularPower power) {
    super(modulus, power);
    this.half = modulus.shiftRight(1);
  }

  /** {@code |y| = min(y mod N, N - (y mod N))}. */
  @Override
  public BigInteger reduce(BigInteger y) {
    BigInteger reduced = y.mod(modulus);
    return reduced.compareTo(half) > 0 ? modulus.subtract(reduced) : reduced;
  }

  /** Returns the value unchanged, since every member is a square. */
  @Override
  BigInteger proven(BigInteger value) {
    return value;
  }

  @Override
  public boolean contains(BigInteger y) {
    return inRange(y) && Jacobi.symbol(y, modulus) == 1;
  }

  @Override
  void check(String what, BigInteger y, int culprit) {
    if (!inRange(y)) {
      throw new CheckFailed(
          what + ":range", "the value is outside 1 to (N-1)/2: " + describe(y), culprit);
    }
    int symbol = Jacobi.symbol(y, modulus);
    if (symbol != 1) {
      throw new CheckFailed(what + ":jacobi", "Jacobi symbol " + symbol + ", need 1", culprit);
    }
  }

  private boolean inRange(BigInteger y) {
    return y.signum() > 0 && y.compareTo(half) <= 0;
  }

  private String describe(BigInteger y) {
    return y.signum() <= 0 ? "not positive" : y.compareTo(modulus) >= 0 ? "not below N" : "above";
  }
}
