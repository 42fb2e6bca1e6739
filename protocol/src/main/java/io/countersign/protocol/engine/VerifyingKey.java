package io.countersign.protocol.engine;

/** A public P-256 key, prepared for one ECDSA implementation. Immutable. */
sealed interface VerifyingKey permits OpensslVerifyingKey, JcaVerifyingKey {
  /**
   * Prepares a key for the fastest available implementation: libcrypto, then Conscrypt, then the
   * JDK.
   */
  static VerifyingKey of(byte[] spki, byte[] point) {
    return LibcryptoCurves.BOUND
        ? new OpensslVerifyingKey(point)
        : new JcaVerifyingKey(spki, FastProvider.forVerification());
  }

  /**
   * Returns true if the signature is valid.
   *
   * @param signature r and s, 32 bytes each
   */
  boolean verify(byte[] message, byte[] signature);
}
