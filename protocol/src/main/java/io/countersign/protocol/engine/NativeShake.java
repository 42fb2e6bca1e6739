package io.countersign.protocol.engine;

/**
 * SHAKE256 in libcrypto, over data on or off the heap. Its state is cleared on close. Not
 * thread-safe.
 */
final class NativeShake implements AutoCloseable {
  private final long context;

  NativeShake() {
    context = Libcrypto.checked(LibcryptoCiphers.EVP_MD_CTX_new(), "EVP_MD_CTX_new");
    Libcrypto.check(
        LibcryptoCiphers.EVP_DigestInit_ex(context, LibcryptoCiphers.EVP_shake256(), 0),
        "EVP_DigestInit_ex");
  }

  void update(SecureBuffer bytes) {
    Libcrypto.check(
        LibcryptoCiphers.EVP_DigestUpdate(context, bytes.address(), bytes.length()),
        "EVP_DigestUpdate");
    VectorRegisters.overwrite();
  }

  void update(byte[] bytes) {
    Libcrypto.check(
        LibcryptoCiphers.EVP_DigestUpdate(context, bytes, bytes.length), "EVP_DigestUpdate");
  }

  void squeeze(SecureBuffer to) {
    Libcrypto.check(
        LibcryptoCiphers.EVP_DigestFinalXOF(context, to.address(), to.length()),
        "EVP_DigestFinalXOF");
    VectorRegisters.overwrite();
  }

  @Override
  public void close() {
    LibcryptoCiphers.EVP_MD_CTX_free(context);
  }
}
