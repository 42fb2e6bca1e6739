package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.security.SecureRandom;

/**
 * Base blinding: computes {@code base^a} as {@code (base v^rho)^a v_s^-rho} with a fresh 128-bit
 * rho, so that the secret exponentiation never runs on a base that an attacker knows.
 *
 * <p>Secrets: the share, inside its engine; rho, used once. Timing: the two powers of rho are not
 * constant-time and may reveal rho, which is worthless afterwards. With a constant-time engine,
 * blinding is only a second line of defence.
 */
final class BaseBlinding {
  private static final int RHO_BITS = 128;

  private final ValueGroup group;
  private final SecureRandom random;

  BaseBlinding(ValueGroup group, SecureRandom random) {
    this.group = group;
    this.random = random;
  }

  /**
   * Returns {@code base^(a + offset)} in the group.
   *
   * @param share the secret exponent a
   * @param v the verification base
   * @param vs {@code |v^(a + offset)|}
   */
  BigInteger pow(
      BigInteger base, SecretInteger share, BigInteger offset, BigInteger v, BigInteger vs) {
    BigInteger rho = new BigInteger(RHO_BITS, random);
    BigInteger blinded = group.multiply(base, group.powFixed(v, rho));
    BigInteger raised = share.powPlus(blinded, offset, group.modulus());
    return group.multiply(raised, group.powFixed(vs, rho.negate()));
  }
}
