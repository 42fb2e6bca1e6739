package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits d into the parts of one row: t parts, or n for a polynomial. Any t - 1 of them are
 * independent of d.
 *
 * <p>Secrets: d, lambda and the parts, as BigIntegers in the dealing process. Timing: not constant;
 * it depends on lengths and on rejection sampling.
 */
final class Sharing {
  private Sharing() {}

  /** Returns the parts of one row. For {@code frost}, lambda is the order of the group. */
  static List<BigInteger> split(
      Family family, BigInteger d, BigInteger lambda, Threshold threshold, SecureRandom random) {
    return switch (family) {
      case ADD, PLAIN -> sum(d, lambda, threshold.t(), random);
      case MULT -> product(d, lambda, threshold.t(), random);
      case POLY -> polynomial(d, lambda.shiftRight(1), threshold, random);
      case FROST -> polynomial(d, lambda, threshold, random);
      case POLYZ -> throw new IllegalArgumentException("only a resharing makes polyz shares");
    };
  }

  /**
   * Returns {@code f(1), ..., f(n) mod m} for {@code f(X) = d + f_1 X + ... + f_{t-1} X^(t-1)},
   * with the other coefficients uniform in [0, m).
   *
   * @param m lambda/2 or that order, with no prime factor up to n
   */
  private static List<BigInteger> polynomial(
      BigInteger d, BigInteger m, Threshold threshold, SecureRandom random) {
    List<BigInteger> coefficients = new ArrayList<>(List.of(d.mod(m)));
    while (coefficients.size() < threshold.t()) {
      coefficients.add(below(m, random));
    }
    List<BigInteger> parts = new ArrayList<>();
    for (int device = 1; device <= threshold.n(); device++) {
      BigInteger x = BigInteger.valueOf(device);
      BigInteger value = BigInteger.ZERO;
      for (int i = coefficients.size() - 1; i >= 0; i--) {
        value = value.multiply(x).add(coefficients.get(i)).mod(m);
      }
      parts.add(value);
    }
    return parts;
  }

  /** Returns t - 1 parts uniform in [0, lambda), followed by {@code d - sum mod lambda}. */
  private static List<BigInteger> sum(BigInteger d, BigInteger lambda, int t, SecureRandom random) {
    List<BigInteger> parts = new ArrayList<>();
    BigInteger rest = d;
    for (int colour = 0; colour < t - 1; colour++) {
      BigInteger part = below(lambda, random);
      parts.add(part);
      rest = rest.subtract(part);
    }
    parts.add(rest.mod(lambda));
    return parts;
  }

  /** Returns t - 1 uniform units modulo lambda, followed by {@code d prod^-1 mod lambda}. */
  private static List<BigInteger> product(
      BigInteger d, BigInteger lambda, int t, SecureRandom random) {
    List<BigInteger> parts = new ArrayList<>();
    BigInteger product = BigInteger.ONE;
    for (int colour = 0; colour < t - 1; colour++) {
      BigInteger part = unit(lambda, random);
      parts.add(part);
      product = product.multiply(part).mod(lambda);
    }
    parts.add(d.multiply(product.modInverse(lambda)).mod(lambda));
    return parts;
  }

  /** Returns a uniform value in [0, bound), by rejection sampling. */
  private static BigInteger below(BigInteger bound, SecureRandom random) {
    BigInteger drawn = new BigInteger(bound.bitLength(), random);
    while (drawn.compareTo(bound) >= 0) {
      drawn = new BigInteger(bound.bitLength(), random);
    }
    return drawn;
  }

  private static BigInteger unit(BigInteger lambda, SecureRandom random) {
    BigInteger drawn = below(lambda, random);
    while (!drawn.gcd(lambda).equals(BigInteger.ONE)) {
      drawn = below(lambda, random);
    }
    return drawn;
  }
}
