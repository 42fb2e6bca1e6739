package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/**
 * An engine: holds secret integers and computes with them. The implementations are in {@code
 * protocol.engine}. Thread-safe.
 */
public interface SecretArithmetic {

  /** Name shown in status: {@code openssl}, {@code conscrypt} or {@code java}. */
  String name();

  /**
   * Returns true if the running time of {@link SecretInteger#pow} does not depend on the secret's
   * value. It may depend on its length in words.
   */
  boolean constantTime();

  /**
   * Returns true if {@link SecretInteger#close()} leaves no copy in this process. Otherwise the
   * status shows "no erase guarantee".
   */
  boolean eraseGuarantee();

  /**
   * Copies a secret into the engine. The caller keeps and wipes the array.
   *
   * @param magnitude big-endian and unsigned, of any length, with a value below {@code 2^bits}
   * @param bits the public bound on the secret's length
   * @throws IllegalArgumentException if the value does not fit in {@code bits}
   */
  SecretInteger load(byte[] magnitude, int bits);

  /**
   * Generates a proof nonce, uniform in {@code [0, 2^bits)}. It is derived from the share, the
   * statement and fresh randomness, so that neither a weak generator nor a restored state repeats
   * it for another statement.
   *
   * @param share the secret that the proof is about
   * @param statement the encoded statement
   * @param bits {@code shareBits + 384}
   */
  SecretInteger nonce(SecretInteger share, byte[] statement, int bits);

  /** Returns {@code base^exponent mod modulus} for public operands. Not constant-time. */
  BigInteger powPublic(BigInteger base, BigInteger exponent, BigInteger modulus);

  /**
   * Returns {@link #powPublic} together with the engine's faster methods for products and repeated
   * bases.
   */
  default ModularPower publicPower() {
    return this::powPublic;
  }
}
