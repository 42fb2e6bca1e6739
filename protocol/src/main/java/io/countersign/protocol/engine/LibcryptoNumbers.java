package io.countersign.protocol.engine;

/**
 * JNA bindings for libcrypto's big numbers and secure memory, under their C names. Pointers and
 * sizes are {@code long}, because direct mapping of primitives is JNA's fastest call (0.1 us,
 * against 0.28 us through an interface). JNA copies arrays into memory that it does not wipe, so
 * pass only public data in them.
 */
@SuppressWarnings("MemberName")
final class LibcryptoNumbers {
  static final int BN_FLG_CONSTTIME = 0x04;

  private LibcryptoNumbers() {}

  static native long OpenSSL_version_num();

  static native int OPENSSL_init_crypto(long options, long settings);

  static native long ERR_peek_last_error();

  static native void ERR_error_string_n(long error, byte[] text, long length);

  static native void ERR_clear_error();

  static native int CRYPTO_secure_malloc_initialized();

  static native int CRYPTO_secure_malloc_init(long size, long smallest);

  static native long CRYPTO_secure_zalloc(long bytes, long file, int line);

  static native void CRYPTO_secure_clear_free(long address, long bytes, long file, int line);

  static native int RAND_priv_bytes(long to, int bytes);

  static native long BN_new();

  static native long BN_secure_new();

  static native void BN_clear_free(long number);

  static native void BN_set_flags(long number, int flags);

  static native int BN_num_bits(long number);

  static native int BN_is_zero(long number);

  static native int BN_is_negative(long number);

  static native void BN_set_negative(long number, int negative);

  static native long BN_bin2bn(byte[] bytes, int length, long number);

  static native long BN_bin2bn(long bytes, int length, long number);

  static native long BN_lebin2bn(long bytes, int length, long number);

  static native int BN_bn2lebinpad(long number, long bytes, int length);

  static native int BN_bn2binpad(long number, byte[] to, int length);

  static native int BN_bn2binpad(long number, long to, int length);

  static native long BN_copy(long to, long from);

  static native long BN_CTX_new();

  static native long BN_CTX_secure_new();

  static native void BN_CTX_free(long context);

  static native long BN_MONT_CTX_new();

  static native int BN_MONT_CTX_set(long montgomery, long modulus, long context);

  static native void BN_MONT_CTX_free(long montgomery);

  static native int BN_mod_exp_mont_consttime(
      long result, long base, long exponent, long modulus, long context, long montgomery);

  static native int BN_mod_exp_mont(
      long result, long base, long exponent, long modulus, long context, long montgomery);

  static native int BN_mod_exp_mont_word(
      long result, long word, long exponent, long modulus, long context, long montgomery);

  static native int BN_mod_exp2_mont(
      long result, long a, long x, long b, long y, long modulus, long context, long montgomery);

  static native int BN_to_montgomery(long result, long a, long montgomery, long context);

  static native int BN_from_montgomery(long result, long a, long montgomery, long context);

  static native int BN_mod_mul_montgomery(
      long result, long a, long b, long montgomery, long context);

  static native int BN_mul(long product, long a, long b, long context);

  static native int BN_add(long sum, long a, long b);
}
