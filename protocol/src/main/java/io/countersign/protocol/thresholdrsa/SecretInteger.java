package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/**
 * A handle to a secret integer a, {@code 0 <= a < 2^bits()}, inside a {@link SecretArithmetic}: a
 * key share or a proof nonce. It offers the few operations that threshold RSA needs, so that no
 * caller needs the value. It is no barrier: whoever holds a handle can extract the value, as by
 * {@link #publicSum}.
 *
 * <p>Implementations never print the value, do not override {@code equals} and are not
 * serializable. Timing: documented by each engine. Thread-safe until closed.
 */
public interface SecretInteger extends AutoCloseable {

  /**
   * Returns the public bound on the secret's length in bits; for a share, the key's {@code
   * shareBits}.
   */
  int bits();

  /**
   * Raises a public number to this secret: {@code base^a mod modulus}. This is the exponentiation
   * at the heart of every signature.
   *
   * @param base {@code 2 <= base <= modulus - 2}, coprime to the modulus
   * @param modulus odd; a multiple of 512 bits long on devices, but tests may use short ones
   * @throws IllegalArgumentException if base or modulus is out of range
   * @throws IllegalStateException if this secret was closed
   */
  BigInteger pow(BigInteger base, BigInteger modulus);

  /**
   * Like {@link #pow}, with the exponent {@code a + offset}. Engines need one exponentiation for
   * it.
   *
   * @param offset public, of any sign. Timing may reveal the sign and length of the sum
   */
  default BigInteger powPlus(BigInteger base, BigInteger offset, BigInteger modulus) {
    return pow(base, modulus).multiply(base.modPow(offset, modulus)).mod(modulus);
  }

  /**
   * Like {@link #pow}, for a base that is used repeatedly with one modulus, such as a key's v. It
   * is faster if the engine precomputes powers of the base.
   */
  default BigInteger powFixed(BigInteger base, BigInteger modulus) {
    return pow(base, modulus);
  }

  /**
   * {@code a * factor + addend} over the integers, where a is this secret.
   *
   * @return a secret of the same engine, for the caller to close
   * @throws IllegalArgumentException if one of them belongs to another engine
   * @throws IllegalStateException if one of them was closed
   */
  SecretInteger blend(SecretInteger factor, SecretInteger addend);

  /**
   * Returns {@code a * factor + addend} over the integers, where a is this secret.
   *
   * @param factor public and not negative
   * @param bits the bound of the result
   * @return a secret of the same engine, for the caller to close
   * @throws IllegalArgumentException if the result exceeds its bound, or the addend belongs to
   *     another engine
   * @throws UnsupportedOperationException if the engine cannot reshare
   */
  default SecretInteger timesPlus(BigInteger factor, SecretInteger addend, int bits) {
    throw new UnsupportedOperationException("this engine cannot reshare");
  }

  /**
   * Reveals {@code a * factor + other * otherFactor} over the integers, where a is this secret. The
   * other secret must be random, long enough to hide what has to stay secret, and used only once.
   *
   * @param factor public, of any sign
   * @param otherFactor public, of any sign
   * @throws IllegalArgumentException if the other secret belongs to another engine
   * @throws UnsupportedOperationException if the engine cannot reshare
   */
  default BigInteger publicSum(BigInteger factor, SecretInteger other, BigInteger otherFactor) {
    throw new UnsupportedOperationException("this engine cannot reshare");
  }

  /**
   * Returns a proof's response {@code z = nonce + c * a} over the integers, where a is this secret.
   *
   * @param c the public challenge, {@code 0 <= c < 2^256}
   * @param nonce a secret of the same engine, which must not be used again
   * @throws IllegalArgumentException if the nonce belongs to another engine or c is out of range
   * @throws IllegalStateException if either secret was closed
   */
  BigInteger multiplyAdd(BigInteger c, SecretInteger nonce);

  /** Erases the secret as well as the engine can; later use throws. Idempotent. */
  @Override
  void close();
}
