package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/**
 * The weights L_i that combine a signer set's partial signatures into {@code W = prod y_i^(L_i)},
 * with {@code W^e = u^eps}. For a polynomial they are the integer Lagrange coefficients {@code L_i
 * = Delta prod_{j != i} (0-j)/(i-j)}; for additive shares they are all 1. Public values only.
 *
 * <p>Unlike Shoup 2000, the L_i and eps are divided by the greatest common divisor of the L_i. This
 * gives the same signature with exponents a third as long (105 instead of 322 bits for 32 of 63
 * devices).
 *
 * @param weights one per signer in ascending device order; may be negative
 * @param common the divisor
 * @param epsilon eps, divided likewise
 */
record Interpolation(List<BigInteger> weights, BigInteger common, BigInteger epsilon) {
  /** Copies the list. */
  Interpolation {
    weights = List.copyOf(weights);
  }

  /**
   * Computes the weights for a signer set.
   *
   * @param signers device indices in ascending order
   */
  static Interpolation of(PublicRecord record, List<Integer> signers) {
    if (!record.family().isPolynomial()) {
      List<BigInteger> ones = signers.stream().map(device -> BigInteger.ONE).toList();
      return new Interpolation(ones, BigInteger.ONE, record.sigma());
    }
    List<BigInteger> lagrange = new ArrayList<>();
    BigInteger common = BigInteger.ZERO;
    for (int device : signers) {
      BigInteger weight = lagrange(record.delta(), signers, device);
      lagrange.add(weight);
      common = common.gcd(weight);
    }
    BigInteger divisor = common;
    BigInteger epsilon = record.delta().pow(2).multiply(record.sigma());
    return new Interpolation(
        lagrange.stream().map(weight -> weight.divide(divisor)).toList(),
        divisor,
        epsilon.divide(divisor)); // Exact: the L_i add up to Delta.
  }

  /** Returns {@code n!}, a multiple of every Lagrange denominator for n devices. */
  static BigInteger delta(int n) {
    BigInteger delta = BigInteger.ONE;
    for (int i = 2; i <= n; i++) {
      delta = delta.multiply(BigInteger.valueOf(i));
    }
    return delta;
  }

  /** Returns the n of a key with {@code delta = n!}, or 0 if there is none. */
  static int devicesOf(BigInteger delta) {
    BigInteger factorial = BigInteger.ONE;
    for (int n = 2; n <= Threshold.DEVICES_MAX; n++) {
      factorial = factorial.multiply(BigInteger.valueOf(n));
      if (factorial.equals(delta)) {
        return n;
      }
    }
    return 0;
  }

  /** Returns one device's L_i. Multiplying before dividing keeps the division exact. */
  static BigInteger lagrange(BigInteger delta, List<Integer> signers, int device) {
    BigInteger numerator = delta;
    BigInteger denominator = BigInteger.ONE;
    for (int other : signers) {
      if (other != device) {
        numerator = numerator.multiply(BigInteger.valueOf(-other));
        denominator = denominator.multiply(BigInteger.valueOf(device - other));
      }
    }
    BigInteger[] division = numerator.divideAndRemainder(denominator);
    if (division[1].signum() != 0) {
      throw new IllegalStateException(
          "a Lagrange coefficient of " + signers + " is not an integer");
    }
    return division[0];
  }
}
