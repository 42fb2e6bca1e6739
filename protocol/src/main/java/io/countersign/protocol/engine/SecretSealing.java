package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import io.countersign.protocol.thresholdrsa.SecretList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * AES-256-GCM from and into an engine's secret integers, each at the full length of its bound.
 *
 * <p>Secrets: with the openssl engine and a key in libcrypto, the plaintext stays in secure memory.
 * Otherwise it passes through arrays that are wiped.
 */
final class SecretSealing {
  private SecretSealing() {}

  /** Returns the length of the ciphertext and tag of {@code count} secrets. */
  static int sealedBytes(int count, int bits) {
    return count * Operands.bytes(bits) + ShareFile.TAG_BYTES;
  }

  /**
   * Encrypts secrets that all have the same bound.
   *
   * @param nonce 12 bytes, never used twice with this key
   */
  static byte[] seal(
      DerivedKey key, byte[] nonce, byte[] associatedData, List<SecretInteger> secrets) {
    int bits = secrets.get(0).bits();
    int length = Operands.bytes(bits);
    secrets.forEach(secret -> Operands.checkSameBits(secret, bits));
    if (key instanceof OpensslDerivedKey secure
        && secrets.stream().allMatch(OpensslSecret.class::isInstance)) {
      try (SecureBuffer plain = new SecureBuffer(secrets.size() * length)) {
        for (int i = 0; i < secrets.size(); i++) {
          ((OpensslSecret) secrets.get(i)).writeTo(plain, i * length);
        }
        return secure.sealSecure(nonce, associatedData, plain);
      }
    }
    byte[] plain = new byte[secrets.size() * length];
    try {
      for (int i = 0; i < secrets.size(); i++) {
        byte[] one = onHeap(secrets.get(i));
        System.arraycopy(one, 0, plain, i * length, length);
        Arrays.fill(one, (byte) 0);
      }
      return key.seal(nonce, associatedData, plain);
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  /**
   * Decrypts secrets into an engine; returns empty if authentication fails.
   *
   * @throws IllegalArgumentException if a secret exceeds {@code bits}, or the length is not that of
   *     a whole number of secrets
   */
  static Optional<SecretList> open(
      DerivedKey key,
      byte[] nonce,
      byte[] associatedData,
      byte[] sealed,
      int bits,
      SecretArithmetic engine) {
    int length = Operands.bytes(bits);
    int count = (sealed.length - ShareFile.TAG_BYTES) / length;
    if (count < 1 || sealed.length != sealedBytes(count, bits)) {
      throw new IllegalArgumentException(
          sealed.length + " bytes do not hold secrets of " + bits + " bits");
    }
    if (key instanceof OpensslDerivedKey secure && engine instanceof OpensslEngine openssl) {
      try (SecureBuffer plain = new SecureBuffer(count * length)) {
        return secure.openSecure(nonce, associatedData, sealed, plain)
            ? Optional.of(
                SecretList.generate(
                    count, i -> openssl.take(Bignum.of(plain, i * length, length), bits)))
            : Optional.empty();
      }
    }
    return key.open(nonce, associatedData, sealed).map(plain -> load(plain, bits, engine));
  }

  private static SecretList load(byte[] plain, int bits, SecretArithmetic engine) {
    byte[] one = new byte[Operands.bytes(bits)];
    try {
      return SecretList.generate(
          plain.length / one.length,
          i -> {
            System.arraycopy(plain, i * one.length, one, 0, one.length);
            return engine.load(one, bits);
          });
    } finally {
      Arrays.fill(one, (byte) 0);
      Arrays.fill(plain, (byte) 0);
    }
  }

  /** Copies a secret at its full length to the heap; the caller wipes the array. */
  static byte[] onHeap(SecretInteger secret) {
    if (secret instanceof HeapSecret heap) {
      return heap.bytes();
    }
    if (secret instanceof OpensslSecret secure) {
      try (SecureBuffer bytes = secure.bytes()) {
        return bytes.publicBytes(0, bytes.length());
      }
    }
    throw new IllegalArgumentException("the secret is not of a built-in engine");
  }
}
