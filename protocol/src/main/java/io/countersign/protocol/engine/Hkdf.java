package io.countersign.protocol.engine;

import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;

/**
 * HKDF-SHA256 (RFC 5869) on the Java heap, for hosts without libcrypto. Secrets: input and output;
 * BouncyCastle's internal state is not wiped.
 */
final class Hkdf {
  /** Length of every key that it derives. */
  static final int BYTES = 32;

  private Hkdf() {}

  /** Derives 32 bytes, which the caller wipes. */
  static byte[] derive(byte[] secret, byte[] salt, byte[] info) {
    HKDFBytesGenerator hkdf = new HKDFBytesGenerator(SHA256Digest.newInstance());
    hkdf.init(new HKDFParameters(secret, salt, info));
    byte[] derived = new byte[BYTES];
    hkdf.generateBytes(derived, 0, BYTES);
    return derived;
  }
}
