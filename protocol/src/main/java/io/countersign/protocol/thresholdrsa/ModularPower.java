package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/**
 * Modular exponentiation of public values. Implementations aim for speed and are not constant-time.
 */
@FunctionalInterface
public interface ModularPower {
  /** The implementation in {@link BigInteger}. */
  ModularPower JAVA = BigInteger::modPow;

  /**
   * {@code base^exponent mod modulus}, modulus odd.
   *
   * @param exponent of any sign; where it is negative the base must be a unit
   */
  BigInteger pow(BigInteger base, BigInteger exponent, BigInteger modulus);

  /** {@code a b mod modulus}, modulus odd. */
  default BigInteger multiply(BigInteger a, BigInteger b, BigInteger modulus) {
    return a.multiply(b).mod(modulus);
  }

  /**
   * Returns {@code a^x b^y mod modulus}, in one pass if that is faster. Exponents may be negative.
   */
  default BigInteger product(
      BigInteger a, BigInteger x, BigInteger b, BigInteger y, BigInteger modulus) {
    return pow(a, x, modulus).multiply(pow(b, y, modulus)).mod(modulus);
  }

  /**
   * Hints that {@link #product} will soon be called with this first base and a proof's response, so
   * that most of the work can be done now. No result depends on it.
   */
  default void expect(BigInteger base, BigInteger modulus) {}

  /** Like {@link #pow}, for a base that is used repeatedly with one modulus, such as a key's v. */
  default BigInteger powFixed(BigInteger base, BigInteger exponent, BigInteger modulus) {
    return pow(base, exponent, modulus);
  }
}
