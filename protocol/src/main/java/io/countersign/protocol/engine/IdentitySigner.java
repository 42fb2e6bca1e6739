package io.countersign.protocol.engine;

import java.util.Arrays;

/**
 * A party's private identity key, which signs votes, partial signatures, hops and other messages
 * with ECDSA P-256 and SHA-256. Signatures are deterministic (RFC 6979): every implementation gives
 * the same 64 bytes for the same key and message.
 *
 * <p>Secrets: the private scalar, which is off the heap with libcrypto. Thread-safe until closed.
 */
public sealed interface IdentitySigner extends AutoCloseable
    permits OpensslIdentitySigner, HeapIdentitySigner {

  /**
   * Loads a private key into the best available implementation.
   *
   * @param pem an unencrypted PKCS#8 {@code PRIVATE KEY} block in PEM; the caller wipes it
   * @throws IllegalArgumentException if it is not a P-256 key in that form
   */
  static IdentitySigner fromPem(byte[] pem) {
    byte[] scalar = PrivateKeyFile.p256Scalar(pem);
    try {
      return LibcryptoCurves.BOUND
          ? new OpensslIdentitySigner(scalar)
          : new HeapIdentitySigner(scalar);
    } finally {
      Arrays.fill(scalar, (byte) 0);
    }
  }

  /** Returns the matching public key. */
  IdentityPublicKey publicKey();

  /**
   * Signs the SHA-256 hash of the message.
   *
   * @return r and s, 32 big-endian bytes each
   * @throws IllegalStateException if this signer was closed
   */
  byte[] sign(byte[] message);

  /** Erases the private scalar as well as the implementation can. Idempotent. */
  @Override
  void close();
}
