package io.countersign.protocol.engine;

/** JNA bindings for generating an RSA key, under their C names; see {@link LibcryptoNumbers}. */
@SuppressWarnings("MemberName")
final class LibcryptoPrimes {
  /** True if the loaded libcrypto has all functions of this class. */
  static final boolean BOUND = Libcrypto.bind(LibcryptoPrimes.class);

  private LibcryptoPrimes() {}

  static native int BN_generate_prime_ex2(
      long prime, int bits, int safe, long add, long rem, long callback, long context);

  static native int BN_sub_word(long number, long word);

  static native long BN_mod_inverse(long result, long a, long modulus, long context);
}
