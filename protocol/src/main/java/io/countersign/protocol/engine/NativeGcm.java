package io.countersign.protocol.engine;

import java.util.Arrays;
import java.util.Optional;

/**
 * One AES-256-GCM operation whose key stays in native memory. A share's plaintext stays there too;
 * the methods that take or return plaintext arrays are for messages. Cleared on close. Not
 * thread-safe.
 */
final class NativeGcm implements AutoCloseable {
  /** Fetched once, because the lookup takes longer than encrypting a message. */
  private static final long AES_256_GCM =
      Libcrypto.checked(LibcryptoCiphers.EVP_CIPHER_fetch(0, "AES-256-GCM", 0), "EVP_CIPHER_fetch");

  private final long context;
  private final long key;
  private final byte[] nonce;
  private final int[] written = new int[1];

  /**
   * Prepares the operation.
   *
   * @param key the address of 32 bytes
   * @param nonce 12 bytes, never used twice with this key
   */
  NativeGcm(long key, byte[] nonce) {
    this.context = Libcrypto.checked(LibcryptoCiphers.EVP_CIPHER_CTX_new(), "EVP_CIPHER_CTX_new");
    this.key = key;
    this.nonce = nonce;
  }

  /** Encrypts from secure memory and returns the ciphertext followed by the tag. */
  byte[] seal(byte[] associatedData, SecureBuffer plain) {
    byte[] both = new byte[plain.length() + ShareFile.TAG_BYTES];
    beginSealing(associatedData);
    Libcrypto.check(
        LibcryptoCiphers.EVP_EncryptUpdate(context, both, written, plain.address(), plain.length()),
        "EVP_EncryptUpdate");
    return withTag(both);
  }

  /** Encrypts from the heap and returns the ciphertext followed by the tag. */
  byte[] sealBytes(byte[] associatedData, byte[] plain) {
    byte[] both = new byte[plain.length + ShareFile.TAG_BYTES];
    beginSealing(associatedData);
    Libcrypto.check(
        LibcryptoCiphers.EVP_EncryptUpdate(context, both, written, plain, plain.length),
        "EVP_EncryptUpdate");
    return withTag(both);
  }

  private void beginSealing(byte[] associatedData) {
    Libcrypto.check(
        LibcryptoCiphers.EVP_EncryptInit_ex(context, AES_256_GCM, 0, key, nonce),
        "EVP_EncryptInit_ex");
    Libcrypto.check(
        LibcryptoCiphers.EVP_EncryptUpdate(
            context, 0, written, associatedData, associatedData.length),
        "EVP_EncryptUpdate");
  }

  private byte[] withTag(byte[] both) {
    Libcrypto.check(
        LibcryptoCiphers.EVP_EncryptFinal_ex(context, new byte[1], written), "EVP_EncryptFinal_ex");
    byte[] tag = new byte[ShareFile.TAG_BYTES];
    Libcrypto.check(
        LibcryptoCiphers.EVP_CIPHER_CTX_ctrl(
            context, LibcryptoCiphers.EVP_CTRL_AEAD_GET_TAG, tag.length, tag),
        "EVP_CIPHER_CTX_ctrl");
    System.arraycopy(tag, 0, both, both.length - tag.length, tag.length);
    return both;
  }

  /**
   * Decrypts into secure memory and returns true if the tag is valid. Otherwise the plaintext must
   * not be used.
   */
  boolean open(byte[] associatedData, byte[] ciphertext, byte[] tag, SecureBuffer plain) {
    beginOpening(associatedData, tag);
    Libcrypto.check(
        LibcryptoCiphers.EVP_DecryptUpdate(
            context, plain.address(), written, ciphertext, plain.length()),
        "EVP_DecryptUpdate");
    return isTagRight();
  }

  /** Decrypts to the heap; returns empty if the tag is invalid. */
  Optional<byte[]> openBytes(byte[] associatedData, byte[] sealed) {
    int length = sealed.length - ShareFile.TAG_BYTES;
    byte[] plain = new byte[length];
    beginOpening(associatedData, Arrays.copyOfRange(sealed, length, sealed.length));
    Libcrypto.check(
        LibcryptoCiphers.EVP_DecryptUpdate(context, plain, written, sealed, length),
        "EVP_DecryptUpdate");
    return isTagRight() ? Optional.of(plain) : Optional.empty();
  }

  private void beginOpening(byte[] associatedData, byte[] tag) {
    Libcrypto.check(
        LibcryptoCiphers.EVP_DecryptInit_ex(context, AES_256_GCM, 0, key, nonce),
        "EVP_DecryptInit_ex");
    Libcrypto.check(
        LibcryptoCiphers.EVP_DecryptUpdate(
            context, 0, written, associatedData, associatedData.length),
        "EVP_DecryptUpdate");
    Libcrypto.check(
        LibcryptoCiphers.EVP_CIPHER_CTX_ctrl(
            context, LibcryptoCiphers.EVP_CTRL_AEAD_SET_TAG, tag.length, tag),
        "EVP_CIPHER_CTX_ctrl");
  }

  private boolean isTagRight() {
    boolean right = LibcryptoCiphers.EVP_DecryptFinal_ex(context, new byte[1], written) == 1;
    if (!right) {
      LibcryptoNumbers.ERR_clear_error();
    }
    return right;
  }

  @Override
  public void close() {
    LibcryptoCiphers.EVP_CIPHER_CTX_free(context);
  }
}
