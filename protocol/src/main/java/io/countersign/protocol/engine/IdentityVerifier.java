package io.countersign.protocol.engine;

/**
 * Verifies identity signatures (ECDSA P-256) with the fastest available implementation: libcrypto,
 * then Conscrypt, then the JDK.
 */
public final class IdentityVerifier {
  private IdentityVerifier() {}

  /**
   * Returns true if the signature is valid for this key and message.
   *
   * @param signature r and s, 32 bytes each; any other length is invalid
   */
  public static boolean verify(IdentityPublicKey key, byte[] message, byte[] signature) {
    return signature.length == P256.SIGNATURE_BYTES
        && key.verifyingKey().verify(message, signature);
  }
}
