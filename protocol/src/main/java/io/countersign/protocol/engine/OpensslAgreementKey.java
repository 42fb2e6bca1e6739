package io.countersign.protocol.engine;

import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** ECDH with libcrypto's constant-time implementation. The private scalar is in secure memory. */
final class OpensslAgreementKey extends AgreementKey {
  private final long key;
  private final ReadWriteLock use = new ReentrantReadWriteLock();
  private boolean closed;

  /** Copies a scalar in 1..q-1 from secure memory. */
  OpensslAgreementKey(Bignum scalar) {
    super(IdentityPublicKey.fromPoint(NativeP256.INSTANCE.publicPoint(scalar)));
    key =
        Libcrypto.checked(
            LibcryptoCurves.EC_KEY_new_by_curve_name(LibcryptoCurves.NID_P256),
            "EC_KEY_new_by_curve_name");
    // libcrypto's copy is in secure memory because the scalar is.
    int set = LibcryptoCurves.EC_KEY_set_private_key(key, scalar.address());
    VectorRegisters.overwrite();
    if (set != 1) {
      LibcryptoCurves.EC_KEY_free(key);
    }
    Libcrypto.check(set, "EC_KEY_set_private_key");
  }

  /**
   * Copies a private scalar; the caller wipes the array.
   *
   * @throws IllegalArgumentException if it is not in 1..q-1
   */
  static OpensslAgreementKey of(byte[] bytes) {
    try (SecureBuffer scalar = SecureBuffer.of(bytes);
        Bignum number = Bignum.of(scalar)) {
      if (!NativeP256.INSTANCE.isScalar(number)) {
        throw new IllegalArgumentException("private scalar must be in 1..q-1");
      }
      return new OpensslAgreementKey(number);
    }
  }

  /** Generates a uniform scalar by rejection sampling; one candidate in 2^32 is rejected. */
  static OpensslAgreementKey generate() {
    try (SecureBuffer scalar = new SecureBuffer(P256.SCALAR_BYTES)) {
      while (true) {
        Libcrypto.check(
            LibcryptoNumbers.RAND_priv_bytes(scalar.address(), scalar.length()), "RAND_priv_bytes");
        try (Bignum number = Bignum.of(scalar)) {
          if (NativeP256.INSTANCE.isScalar(number)) {
            return new OpensslAgreementKey(number);
          }
        }
      }
    }
  }

  /**
   * Writes the x coordinate of {@code scalar * point}, 32 bytes.
   *
   * @param point uncompressed, on the curve
   */
  void agree(byte[] point, SecureBuffer to, int offset) {
    to.at(offset + P256.SCALAR_BYTES);
    use.readLock().lock();
    try {
      if (closed) {
        throw closed();
      }
      NativeP256.INSTANCE.agree(key, point, to.at(offset));
    } finally {
      use.readLock().unlock();
    }
  }

  @Override
  public DerivedKey secretWith(byte[] peer, byte[] salt, byte[] info) {
    byte[] point = point(peer);
    try (SecureBuffer agreed = new SecureBuffer(P256.SCALAR_BYTES)) {
      agree(point, agreed, 0);
      return OpensslDerivedKey.filled(derived -> NativeHkdf.derive(agreed, salt, info, derived));
    }
  }

  @Override
  DerivedKey secretWith(byte[] peer, AgreementKey also, byte[] alsoPeer, byte[] salt, byte[] info) {
    if (!(also instanceof OpensslAgreementKey second)) {
      throw mixed();
    }
    byte[] point = point(peer);
    byte[] alsoPoint = point(alsoPeer);
    try (SecureBuffer agreed = new SecureBuffer(2 * P256.SCALAR_BYTES)) {
      agree(point, agreed, 0);
      second.agree(alsoPoint, agreed, P256.SCALAR_BYTES);
      return OpensslDerivedKey.filled(derived -> NativeHkdf.derive(agreed, salt, info, derived));
    }
  }

  @Override
  public void close() {
    use.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        LibcryptoCurves.EC_KEY_free(key);
      }
    } finally {
      use.writeLock().unlock();
    }
  }
}
