package io.countersign.protocol.engine;

/** JNA bindings for libcrypto's ECDH, under their C names; see {@link LibcryptoNumbers}. */
@SuppressWarnings("MemberName")
final class LibcryptoAgreement {
  /** True if the loaded libcrypto has all functions of this class. */
  private static final boolean BOUND = Libcrypto.bind(LibcryptoAgreement.class);

  /** True if it also has the other functions that session keys need: curves, HMAC and AES-GCM. */
  static final boolean USABLE = BOUND && LibcryptoCurves.BOUND && LibcryptoCiphers.BOUND;

  private LibcryptoAgreement() {}

  static native int EC_POINT_oct2point(
      long group, long point, byte[] bytes, long length, long context);

  static native int ECDH_compute_key(long to, long length, long point, long key, long kdf);
}
