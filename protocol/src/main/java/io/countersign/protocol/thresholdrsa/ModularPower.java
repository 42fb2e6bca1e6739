package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/** {@code base^exponent mod modulus} with public operands, as fast as whoever provides it can. */
@FunctionalInterface
public interface ModularPower {
  /** Plain Java. */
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

  /** {@code a^x b^y mod modulus}, exponents of any sign, in one pass where that is quicker. */
  default BigInteger product(
      BigInteger a, BigInteger x, BigInteger b, BigInteger y, BigInteger modulus) {
    return pow(a, x, modulus).multiply(pow(b, y, modulus)).mod(modulus);
  }

  /**
   * Says that a {@link #product} with this first base and a proof's response will soon be wanted.
   * Most of its work may be done now. No result depends on it.
   */
  default void expect(BigInteger base, BigInteger modulus) {}

  /** As {@link #pow}, for a base that is raised over and over with one modulus, as a key's v. */
  default BigInteger powFixed(BigInteger base, BigInteger exponent, BigInteger modulus) {
    return pow(base, exponent, modulus);
  }
}
