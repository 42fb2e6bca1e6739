package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Encrypts keys under keys, in libcrypto's secure memory. A wrapped value is a random 12-byte
 * nonce, the AES-256-GCM ciphertext and the tag. Only {@link #seal} and {@link #open} work without
 * libcrypto; see {@link HeldKey#requireLibcrypto}.
 */
public final class KeyWrap {
  private static final int NONCE = ShareFile.NONCE_BYTES;
  private static final int OVERHEAD = NONCE + ShareFile.TAG_BYTES;
  private static final SecureRandom RANDOM = new SecureRandom();

  private KeyWrap() {}

  /** Encrypts bytes from the heap, which the caller wipes. */
  public static Octets seal(DerivedKey with, Octets context, byte[] plain) {
    return withNonce(nonce -> with.seal(nonce, context.toByteArray(), plain));
  }

  /** Decrypts to the heap; returns empty if authentication fails. */
  public static Optional<byte[]> open(DerivedKey with, Octets context, Octets wrapped) {
    return wrapped.length() < OVERHEAD
        ? Optional.empty()
        : with.open(nonce(wrapped), context.toByteArray(), sealed(wrapped));
  }

  /** Encrypts a key. */
  public static Octets wrap(DerivedKey with, Octets context, DerivedKey key) {
    return wrap(with, context, secure(key).buffer());
  }

  static Octets wrap(DerivedKey with, Octets context, SecureBuffer plain) {
    return withNonce(nonce -> secure(with).sealSecure(nonce, context.toByteArray(), plain));
  }

  /** Decrypts a key, which the caller closes; returns empty if authentication fails. */
  public static Optional<DerivedKey> unwrap(DerivedKey with, Octets context, Octets wrapped) {
    return unwrap(with, context, wrapped, DerivedKey.OCTETS).map(OpensslDerivedKey::new);
  }

  static Optional<SecureBuffer> unwrap(
      DerivedKey with, Octets context, Octets wrapped, int length) {
    if (wrapped.length() != length + OVERHEAD) {
      return Optional.empty();
    }
    SecureBuffer plain = new SecureBuffer(length);
    boolean right = false;
    try {
      right =
          secure(with).openSecure(nonce(wrapped), context.toByteArray(), sealed(wrapped), plain);
      return right ? Optional.of(plain) : Optional.empty();
    } finally {
      if (!right) {
        plain.close();
      }
    }
  }

  /** Returns the exclusive or of a key and 32 bytes as a new key, which the caller closes. */
  public static DerivedKey xor(DerivedKey key, Octets pad) {
    ByteBuffer from = secure(key).buffer().view();
    byte[] mask = pad.toByteArray();
    return OpensslDerivedKey.filled(made -> {
      ByteBuffer to = made.view();
      for (int i = 0; i < DerivedKey.OCTETS; i++) {
        to.put(i, (byte) (from.get(i) ^ mask[i]));
      }
    });
  }

  private static Octets withNonce(UnaryOperator<byte[]> encryption) {
    byte[] nonce = new byte[NONCE];
    RANDOM.nextBytes(nonce);
    byte[] sealed = encryption.apply(nonce);
    return Octets.of(ByteBuffer.allocate(NONCE + sealed.length).put(nonce).put(sealed).array());
  }

  private static byte[] nonce(Octets wrapped) {
    return Arrays.copyOf(wrapped.toByteArray(), NONCE);
  }

  private static byte[] sealed(Octets wrapped) {
    return Arrays.copyOfRange(wrapped.toByteArray(), NONCE, wrapped.length());
  }

  static void requireLibcrypto() {
    if (!LibcryptoAgreement.USABLE || !LibcryptoPrimes.BOUND) {
      throw new IllegalStateException("held keys need libcrypto: " + Libcrypto.description());
    }
  }

  private static OpensslDerivedKey secure(DerivedKey key) {
    requireLibcrypto();
    return (OpensslDerivedKey) key;
  }
}
