package io.countersign.protocol.engine;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;

/** A derived key in libcrypto's secure memory. */
final class OpensslDerivedKey extends DerivedKey {
  private final SecureBuffer key;

  /** Takes ownership of the key bytes. */
  OpensslDerivedKey(SecureBuffer key) {
    this.key = key;
  }

  @Override
  public synchronized DerivedKey derive(byte[] salt, byte[] info) {
    return filled(derived -> NativeHkdf.derive(key, salt, info, derived));
  }

  @Override
  public synchronized DerivedKey next(byte[] label) {
    return filled(mac -> NativeHkdf.hmac(key, label, mac));
  }

  @Override
  public synchronized DerivedKey copy() {
    return filled(same -> same.copy(key, 0));
  }

  /** Computes a key into a new secure buffer, which is freed if the computation fails. */
  static OpensslDerivedKey filled(Consumer<SecureBuffer> computation) {
    SecureBuffer made = new SecureBuffer(OCTETS);
    try {
      computation.accept(made);
      return new OpensslDerivedKey(made);
    } catch (IllegalStateException failed) {
      made.close();
      throw failed;
    }
  }

  @Override
  public synchronized byte[] hmac(byte[] bytes) {
    try (SecureBuffer mac = new SecureBuffer(OCTETS)) {
      NativeHkdf.hmac(key, bytes, mac);
      return mac.publicBytes(0, OCTETS);
    }
  }

  @Override
  public synchronized byte[] seal(byte[] nonce, byte[] associatedData, byte[] plain) {
    try (NativeGcm gcm = new NativeGcm(key.address(), checked(nonce))) {
      return gcm.sealBytes(associatedData, plain);
    }
  }

  @Override
  synchronized Optional<byte[]> opened(byte[] nonce, byte[] associatedData, byte[] sealed) {
    try (NativeGcm gcm = new NativeGcm(key.address(), nonce)) {
      return gcm.openBytes(associatedData, sealed);
    }
  }

  /** Returns the key's bytes, which must not be used after close. */
  SecureBuffer buffer() {
    return key;
  }

  /** Like {@link #seal}, for a plaintext in secure memory. */
  synchronized byte[] sealSecure(byte[] nonce, byte[] associatedData, SecureBuffer plain) {
    try (NativeGcm gcm = new NativeGcm(key.address(), checked(nonce))) {
      return gcm.seal(associatedData, plain);
    }
  }

  /** Decrypts into a secure buffer of the plaintext's length; returns true if the tag is valid. */
  synchronized boolean openSecure(
      byte[] nonce, byte[] associatedData, byte[] sealed, SecureBuffer plain) {
    byte[] tag = Arrays.copyOfRange(sealed, plain.length(), plain.length() + ShareFile.TAG_BYTES);
    try (NativeGcm gcm = new NativeGcm(key.address(), checked(nonce))) {
      return gcm.open(associatedData, sealed, tag, plain);
    }
  }

  @Override
  public synchronized void close() {
    key.close();
  }
}
