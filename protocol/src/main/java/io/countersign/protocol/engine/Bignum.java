package io.countersign.protocol.engine;

import java.math.BigInteger;

/** Wrapper for a libcrypto {@code BIGNUM}, which is cleared on close. Not thread-safe. */
final class Bignum implements AutoCloseable {
  private long address;

  private Bignum(long address, String function) {
    this.address = Libcrypto.checked(address, function);
  }

  /** Allocates a zero in ordinary memory, for public numbers. */
  static Bignum ordinary() {
    return new Bignum(LibcryptoNumbers.BN_new(), "BN_new");
  }

  /** Allocates a zero in secure memory, flagged for constant-time use, for secrets. */
  static Bignum secure() {
    Bignum number = new Bignum(LibcryptoNumbers.BN_secure_new(), "BN_secure_new");
    LibcryptoNumbers.BN_set_flags(number.address, LibcryptoNumbers.BN_FLG_CONSTTIME);
    return number;
  }

  /** Copies a non-negative public number. */
  static Bignum of(BigInteger value) {
    byte[] bytes = UnsignedBytes.of(value);
    return new Bignum(LibcryptoNumbers.BN_bin2bn(bytes, bytes.length, 0), "BN_bin2bn");
  }

  /** Copies a public number of any sign. */
  static Bignum signed(BigInteger value) {
    Bignum number = of(value.abs());
    LibcryptoNumbers.BN_set_negative(number.address, value.signum() < 0 ? 1 : 0);
    return number;
  }

  /** Reads a big-endian secret from the buffer. */
  static Bignum of(SecureBuffer bytes) {
    return of(bytes, 0, bytes.length());
  }

  /** Reads a big-endian secret from part of the buffer. */
  static Bignum of(SecureBuffer bytes, int offset, int length) {
    bytes.at(offset + length);
    Bignum number = secure();
    if (LibcryptoNumbers.BN_bin2bn(bytes.at(offset), length, number.address) == 0) {
      number.close();
      throw new IllegalStateException("secure memory is full: close secrets that are not in use");
    }
    return number;
  }

  /** Sets this number to the value of another. */
  void copy(Bignum from) {
    Libcrypto.checked(LibcryptoNumbers.BN_copy(address, from.address), "BN_copy");
  }

  /** Sets this number from little-endian bytes. Timing reveals only their count. */
  void setLittleEndian(SecureBuffer bytes) {
    Libcrypto.checked(
        LibcryptoNumbers.BN_lebin2bn(bytes.address(), bytes.length(), address), "BN_lebin2bn");
  }

  long address() {
    return address;
  }

  int bitLength() {
    return LibcryptoNumbers.BN_num_bits(address);
  }

  boolean isZero() {
    return LibcryptoNumbers.BN_is_zero(address) == 1;
  }

  /** Writes the number at the full length of the buffer. */
  void writeTo(SecureBuffer bytes) {
    writeTo(bytes, 0, bytes.length());
  }

  /** Writes the number at the full length of a part of the buffer. */
  void writeTo(SecureBuffer bytes, int offset, int length) {
    bytes.at(offset + length);
    Libcrypto.check(
        LibcryptoNumbers.BN_bn2binpad(address, bytes.at(offset), length), "BN_bn2binpad");
  }

  /** Returns a public number as exactly {@code length} big-endian bytes. */
  byte[] publicBytes(int length) {
    byte[] bytes = new byte[length];
    Libcrypto.check(LibcryptoNumbers.BN_bn2binpad(address, bytes, length), "BN_bn2binpad");
    return bytes;
  }

  /** The value of a public number. */
  BigInteger publicValue() {
    int sign = LibcryptoNumbers.BN_is_negative(address) == 0 ? 1 : -1;
    return new BigInteger(sign, publicBytes(Operands.bytes(Math.max(1, bitLength()))));
  }

  @Override
  public void close() {
    LibcryptoNumbers.BN_clear_free(address);
    address = 0;
  }
}
