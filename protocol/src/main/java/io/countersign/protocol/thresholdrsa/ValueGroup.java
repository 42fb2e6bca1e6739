package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/**
 * The group in which a key's devices compute: the signed quadratic residues if both primes are 3
 * modulo 4, otherwise all units modulo N.
 *
 * <p>Timing: not constant; for public values only. Immutable.
 */
abstract sealed class ValueGroup permits SignedQuadraticResidues, UnitsModuloN {
  /** The modulus N. */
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
      case ADD, MULT, POLY, POLYZ -> new SignedQuadraticResidues(modulus, power);
      case FROST -> throw new CheckFailed("header:alg", "an Ed25519 key has no RSA operations");
      case PLAIN -> new UnitsModuloN(modulus, power);
    };
  }

  /** The modulus N. */
  public final BigInteger modulus() {
    return modulus;
  }

  /** Returns the canonical representative of y in this group. */
  public abstract BigInteger reduce(BigInteger y);

  /**
   * Returns the number that a proof states for a value: the value itself, or its square if the
   * group has no public test for squares.
   */
  abstract BigInteger proven(BigInteger value);

  /**
   * Checks membership, testing the range before the more expensive Jacobi symbol.
   *
   * @param what prefix of the check code: {@code partial}, {@code hop} or {@code base}
   * @param culprit the device to blame; 0 for none
   */
  abstract void check(String what, BigInteger y, int culprit);

  /**
   * Checks membership without blaming a device.
   *
   * @param what prefix of the check code: {@code partial}, {@code hop} or {@code base}
   * @throws CheckFailed {@code <what>:range}, {@code <what>:jacobi} or {@code <what>:unit}
   */
  public final void check(String what, BigInteger y) {
    check(what, y, 0);
  }

  /** Returns the device as a culprit if its value is not in the group. */
  final Optional<Culprit> outside(String what, int device, BigInteger y) {
    try {
      check(what, y);
      return Optional.empty();
    } catch (CheckFailed failed) {
      return Optional.of(new Culprit(device, failed.check()));
    }
  }

  /** Returns true if y is in the group. */
  public abstract boolean contains(BigInteger y);

  /** Returns {@code a b} in the group. */
  public final BigInteger multiply(BigInteger a, BigInteger b) {
    return reduce(power.multiply(a, b, modulus));
  }

  /** Returns {@code a^2} in the group. */
  public final BigInteger square(BigInteger a) {
    return multiply(a, a);
  }

  /** {@code a^exponent}, exponent of any sign; a must be a unit. */
  public final BigInteger pow(BigInteger a, BigInteger exponent) {
    return reduce(rawPow(a, exponent));
  }

  /** Like {@link #pow}, for a base that is used repeatedly. */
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
   * Returns {@code a^exponent mod N} without reducing it into the group, for the final RSA check.
   * The exponent may be negative.
   */
  final BigInteger rawPow(BigInteger a, BigInteger exponent) {
    return power.pow(a, exponent, modulus);
  }
}
