package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.util.List;
import java.util.Optional;

/**
 * A 32-byte symmetric key with HKDF-SHA256, HMAC-SHA256 and AES-256-GCM, used for channels and for
 * longer-lived shared secrets such as heartbeat keys. Keys derived from it are independent objects,
 * each closed on its own.
 *
 * <p>Secrets: the key. With libcrypto it stays off the heap from agreement to erasure; otherwise
 * erasure is not guaranteed. Operations throw IllegalStateException after close, or when
 * libcrypto's secure memory is full, and leak none of that memory. Timing: depends only on lengths,
 * and GCM tags are compared in constant time; the caller must compare the result of {@link #hmac}
 * in constant time. Thread-safe.
 */
public abstract sealed class DerivedKey implements AutoCloseable
    permits OpensslDerivedKey, HeapDerivedKey {
  /** Length of the key and of an HMAC, in bytes. */
  public static final int OCTETS = Hkdf.BYTES;

  /**
   * Copies a key that is already on the heap; the caller wipes the array. Agreed keys avoid the
   * heap: see {@link AgreementKey#secretWith}.
   *
   * @throws IllegalArgumentException if the length is not 32 bytes
   */
  public static DerivedKey of(byte[] bytes) {
    if (bytes.length != OCTETS) {
      throw new IllegalArgumentException("a key has 32 bytes, got " + bytes.length);
    }
    return LibcryptoAgreement.USABLE
        ? new OpensslDerivedKey(SecureBuffer.of(bytes))
        : new HeapDerivedKey(bytes.clone());
  }

  /** Derives a key for another purpose with HKDF; the caller closes it. */
  public abstract DerivedKey derive(byte[] salt, byte[] info);

  /** Returns the HMAC of a label as a new key, the next in a key chain; the caller closes it. */
  public abstract DerivedKey next(byte[] label);

  /** Returns an independent copy; the caller closes it. */
  public abstract DerivedKey copy();

  /** Returns the 32-byte HMAC of a message. The result is not secret. */
  public abstract byte[] hmac(byte[] bytes);

  /**
   * Encrypts with AES-256-GCM and returns the ciphertext followed by the tag.
   *
   * @param nonce 12 bytes, never used twice with this key
   */
  public abstract byte[] seal(byte[] nonce, byte[] associatedData, byte[] plain);

  /** Decrypts with AES-256-GCM; returns empty if authentication fails. */
  public final Optional<byte[]> open(byte[] nonce, byte[] associatedData, byte[] sealed) {
    return sealed.length < ShareFile.TAG_BYTES
        ? Optional.empty()
        : opened(checked(nonce), associatedData, sealed);
  }

  /** Encrypts an engine's secret. The nonce is constant, so this key must encrypt nothing else. */
  public final byte[] wrap(SecretInteger secret) {
    return SecretSealing.seal(this, new byte[ShareFile.NONCE_BYTES], new byte[1], List.of(secret));
  }

  /**
   * Decrypts the result of {@link #wrap} into an engine; returns empty if authentication fails or
   * the secret exceeds its bound.
   */
  public final Optional<SecretInteger> unwrap(byte[] wrapped, int bits, SecretArithmetic engine) {
    try {
      return wrapped.length == SecretSealing.sealedBytes(1, bits)
          ? SecretSealing.open(
                  this, new byte[ShareFile.NONCE_BYTES], new byte[1], wrapped, bits, engine)
              .map(one -> one.get(0))
          : Optional.empty();
    } catch (IllegalArgumentException tooLong) {
      return Optional.empty();
    }
  }

  abstract Optional<byte[]> opened(byte[] nonce, byte[] associatedData, byte[] sealed);

  /** Checks a nonce's length, since libcrypto would read past the end of a short one. */
  static byte[] checked(byte[] nonce) {
    if (nonce.length != ShareFile.NONCE_BYTES) {
      throw new IllegalArgumentException(
          "a nonce has " + ShareFile.NONCE_BYTES + " bytes, got " + nonce.length);
    }
    return nonce;
  }

  /** Erases the key as well as the implementation can; later use throws. Idempotent. */
  @Override
  public abstract void close();

  @Override
  public final String toString() {
    return "DerivedKey[redacted]";
  }
}
