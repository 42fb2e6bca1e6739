package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/**
 * The group of all units modulo N, used for imported keys with a prime that is 1 modulo 4.
 * Recognizing its squares requires the factors of N, and it has elements of small order. Proofs are
 * therefore made over squares, and a value that is wrong by a factor of small order can pass its
 * proof.
 *
 * <p>Timing: not constant; for public values only. Immutable.
 */
final class UnitsModuloN extends ValueGroup {
  UnitsModuloN(BigInteger modulus, ModularPower power) {
    super(modulus, power);
  }

  /** {@code y mod N}: here y and N - y are two elements. */
  @Override
  public BigInteger reduce(BigInteger y) {
    return y.mod(modulus);
  }

  @Override
  BigInteger proven(BigInteger value) {
    return square(value);
  }

  @Override
  public boolean contains(BigInteger y) {
    return inRange(y) && isUnit(y);
  }

  @Override
  void check(String what, BigInteger y, int culprit) {
    if (!inRange(y)) {
      throw new CheckFailed(what + ":range", "the value is outside 1 to N-1", culprit);
    }
    if (!isUnit(y)) {
      throw new CheckFailed(what + ":unit", "the value has a factor in common with N", culprit);
    }
  }

  private boolean inRange(BigInteger y) {
    return y.signum() > 0 && y.compareTo(modulus) < 0;
  }

  private boolean isUnit(BigInteger y) {
    return Jacobi.symbol(y, modulus) != 0;
  }
}
