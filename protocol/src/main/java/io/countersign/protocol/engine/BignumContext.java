package io.countersign.protocol.engine;

/**
 * Wrapper for a libcrypto {@code BN_CTX}: the temporary numbers of one computation. Not
 * thread-safe.
 */
final class BignumContext implements AutoCloseable {
  private final long address;

  private BignumContext(long address) {
    this.address = Libcrypto.checked(address, "BN_CTX_new");
  }

  static BignumContext ordinary() {
    return new BignumContext(LibcryptoNumbers.BN_CTX_new());
  }

  /** Creates a context in secure memory, cleared on close, for secret intermediate values. */
  static BignumContext secure() {
    return new BignumContext(LibcryptoNumbers.BN_CTX_secure_new());
  }

  long address() {
    return address;
  }

  @Override
  public void close() {
    LibcryptoNumbers.BN_CTX_free(address);
  }
}
