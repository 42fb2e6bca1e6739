package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/**
 * The group that the values of a key's devices live in: G where both primes are 3 modulo 4
 * (CRYPTO.md decision 1), all units modulo N where they are not (A22).
 *
 * <p>Timing: not constant; for public values only. Immutable.
 */
abstract sealed class ValueGroup permits SignedQuadraticResidues, UnitsModuloN {
  /** N. */
  final BigInteger modulus;

  private final ModularPower power;

  ValueGroup(BigInteger modulus, ModularPower power) {
    if (modulus.signum() <= 0 || !modulus.testBit(0) || modulus.equals(BigInteger.ONE)) {
      throw new IllegalArgumentException("need an odd modulus of at least 3");
    }
    this.modulus = modulus;
    this.power = power;
  }

  /** The group that a family computes in. */
  static ValueGroup of(Family family, BigInteger modulus, ModularPower power) {
    return switch (family) {
      case ADD, MULT, POLY -> new SignedQuadraticResidues(modulus, power);
      case PLAIN -> new UnitsModuloN(modulus, power);
    };
  }

  /** N. */
  public final BigInteger modulus() {
    return modulus;
  }

  /** The one number that stands for y in this group. */
  public abstract BigInteger reduce(BigInteger y);

  /**
   * What a proof is about in the place of a value: the value, or its square where squares cannot be
   * told from other numbers (A22).
   */
  abstract BigInteger proven(BigInteger value);

  /**
   * Checks membership, the cheap test before the dear one (CRYPTO.md 7, row 22).
   *
   * @param what prefix of the check's name: {@code partial}, {@code hop} or {@code base}
   * @param culprit whose value it is; 0 accuses nobody
   */
  abstract void check(String what, BigInteger y, int culprit);

  /**
   * Checks membership and accuses nobody.
   *
   * @param what prefix of the check's name: {@code partial}, {@code hop} or {@code base}
   * @throws CheckFailed {@code <what>:range}, {@code <what>:jacobi} or {@code <what>:unit}
   */
  public final void check(String what, BigInteger y) {
    check(what, y, 0);
  }

  /** The device, if the value that it gave fails {@link #check}. */
  final Optional<Culprit> outside(String what, int device, BigInteger y) {
    try {
      check(what, y);
      return Optional.empty();
    } catch (CheckFailed failed) {
      return Optional.of(new Culprit(device, failed.check()));
    }
  }

  /** Whether y is in the group. */
  public abstract boolean contains(BigInteger y);

  /** The product. */
  public final BigInteger multiply(BigInteger a, BigInteger b) {
    return reduce(power.multiply(a, b, modulus));
  }

  /** The square. */
  public final BigInteger square(BigInteger a) {
    return multiply(a, a);
  }

  /** {@code a^exponent}, exponent of any sign; a must be a unit. */
  public final BigInteger pow(BigInteger a, BigInteger exponent) {
    return reduce(rawPow(a, exponent));
  }

  /** As {@link #pow}, for a base that is raised over and over. */
  public final BigInteger powFixed(BigInteger a, BigInteger exponent) {
    return reduce(power.powFixed(a, exponent, modulus));
  }

  /** As {@link ModularPower#expect}. */
  final void expect(BigInteger a) {
    power.expect(a, modulus);
  }

  /** {@code a^x b^y} in one pass; a and b must be units where x or y is negative. */
  final BigInteger product(BigInteger a, BigInteger x, BigInteger b, BigInteger y) {
    return reduce(power.product(a, x, b, y, modulus));
  }

  /**
   * {@code prod a_i^(k_i)} with at most one inverse.
   *
   * @param bases units
   * @param exponents as many, of any sign
   */
  final BigInteger product(List<BigInteger> bases, List<BigInteger> exponents) {
    BigInteger over = BigInteger.ONE;
    BigInteger under = BigInteger.ONE;
    for (int i = 0; i < bases.size(); i++) {
      BigInteger exponent = exponents.get(i);
      BigInteger size = exponent.abs();
      BigInteger power = size.equals(BigInteger.ONE) ? bases.get(i) : pow(bases.get(i), size);
      if (exponent.signum() < 0) {
        under = multiply(under, power);
      } else {
        over = multiply(over, power);
      }
    }
    return under.equals(BigInteger.ONE)
        ? over
        : multiply(over, pow(under, BigInteger.ONE.negate()));
  }

  /** {@code a^x b^y mod N} in one pass, as {@link #rawPow}. */
  final BigInteger rawProduct(BigInteger a, BigInteger x, BigInteger b, BigInteger y) {
    return power.product(a, x, b, y, modulus);
  }

  /**
   * {@code a^exponent mod N}, exponent of any sign, whatever the group: for the way back to RSA
   * alone.
   */
  final BigInteger rawPow(BigInteger a, BigInteger exponent) {
    return power.pow(a, exponent, modulus);
  }
}
