package io.countersign.protocol.engine;

/**
 * Generates the nonce of a deterministic ECDSA signature (RFC 6979, 3.2, with HMAC-SHA256). K and V
 * are in secure memory and the HMAC state in libcrypto's ordinary memory. Close it exactly once to
 * clear both. Not thread-safe.
 */
final class NonceGenerator6979 implements AutoCloseable {
  private static final int HASH = 32;

  /**
   * Offsets in the state, which is the input of step d: V, one byte, the scalar, the message hash.
   */
  private static final int V = 0;

  private static final int SEPARATOR = HASH;
  private static final int SCALAR = HASH + 1;
  private static final int DIGEST = SCALAR + P256.SCALAR_BYTES;
  private static final int ALL = DIGEST + HASH;

  /** Fetched once, because the lookup takes longer than computing a MAC. */
  private static final long SHA_256 =
      Libcrypto.checked(LibcryptoCurves.EVP_MD_fetch(0, "SHA256", 0), "EVP_MD_fetch");

  private final SecureBuffer key = new SecureBuffer(HASH);
  private final SecureBuffer state = new SecureBuffer(ALL);
  private final long hmac = Libcrypto.checked(LibcryptoCurves.HMAC_CTX_new(), "HMAC_CTX_new");

  /**
   * Runs steps b to g.
   *
   * @param scalar the private scalar, 32 bytes
   * @param hash SHA-256 of the message
   */
  NonceGenerator6979(SecureBuffer scalar, byte[] hash) {
    state.fill(V, HASH, (byte) 0x01); // Step b. Step c: the key starts as zero.
    state.copy(scalar, SCALAR);
    state.write(P256.bits2octets(hash), DIGEST);
    state.fill(SEPARATOR, 1, (byte) 0x00);
    mac(ALL, key); // d
    mac(HASH, state); // e
    state.fill(SEPARATOR, 1, (byte) 0x01);
    mac(ALL, key); // f
    mac(HASH, state); // g
  }

  /**
   * Returns the next candidate (step h). It is usable if it is in 1..q-1 and neither r nor s is 0.
   */
  Bignum next() {
    mac(HASH, state);
    return Bignum.of(state, V, HASH);
  }

  /** Updates the state after a rejected candidate. */
  void reject() {
    state.fill(SEPARATOR, 1, (byte) 0x00);
    mac(SEPARATOR + 1, key);
    mac(HASH, state);
  }

  /** Writes the HMAC under K of a prefix of the state to K or to V. */
  private void mac(int bytes, SecureBuffer to) {
    Libcrypto.check(
        LibcryptoCurves.HMAC_Init_ex(hmac, key.address(), HASH, SHA_256, 0), "HMAC_Init_ex");
    Libcrypto.check(LibcryptoCurves.HMAC_Update(hmac, state.address(), bytes), "HMAC_Update");
    Libcrypto.check(LibcryptoCurves.HMAC_Final(hmac, to.address(), 0), "HMAC_Final");
  }

  @Override
  public void close() {
    LibcryptoCurves.HMAC_CTX_free(hmac); // This also clears it.
    key.close();
    state.close();
  }
}
