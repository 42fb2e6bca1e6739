package io.countersign.protocol.engine;

import com.sun.jna.Pointer;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A buffer in libcrypto's secure memory, which lies between guard pages, is locked if the host
 * allows it, and is excluded from core dumps. It is zeroed on close (I1). Not thread-safe.
 */
final class SecureBuffer implements AutoCloseable {
  private final int length;
  private long address;

  /**
   * Allocates a zeroed buffer.
   *
   * @throws IllegalStateException if secure memory is full
   */
  SecureBuffer(int length) {
    this.length = length;
    this.address =
        Libcrypto.checked(
            LibcryptoNumbers.CRYPTO_secure_zalloc(length, 0, 0), "CRYPTO_secure_zalloc");
  }

  /** Copies an array into a new buffer; the caller wipes the array. */
  static SecureBuffer of(byte[] bytes) {
    SecureBuffer buffer = new SecureBuffer(Math.max(1, bytes.length));
    buffer.copy(ByteBuffer.wrap(bytes), 0);
    return buffer;
  }

  /** As {@link #of}, and wipes the array. */
  static SecureBuffer wiping(byte[] bytes) {
    try {
      return of(bytes);
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }

  int length() {
    return length;
  }

  long address() {
    return at(0);
  }

  long at(int offset) {
    if (address == 0) {
      throw Operands.closed();
    }
    if (offset < 0 || offset > length) {
      throw new IndexOutOfBoundsException("offset " + offset + " of " + length + " bytes");
    }
    return address + offset;
  }

  /** Copies a part that is not secret, such as a check value or a MAC, to the heap. */
  byte[] publicBytes(int offset, int count) {
    at(offset + count);
    return new Pointer(address()).getByteArray(offset, count);
  }

  /** Fills a range with a public value. */
  void fill(int offset, int count, byte value) {
    at(offset + count);
    new Pointer(at(offset)).setMemory(0, count, value);
  }

  /** Writes public bytes. */
  void write(byte[] bytes, int offset) {
    at(offset + bytes.length);
    new Pointer(at(offset)).write(0, bytes, 0, bytes.length);
  }

  /** Copies all of another buffer into this one without using the heap. */
  void copy(SecureBuffer from, int offset) {
    copy(from.view(), offset);
  }

  /**
   * Copies byte by byte, because a bulk copy would leave data in the {@link VectorRegisters}. Best
   * effort: the JIT compiler may vectorize the loop.
   */
  private void copy(ByteBuffer from, int offset) {
    ByteBuffer to = view().slice(offset, from.capacity());
    for (int i = 0; i < from.capacity(); i++) {
      to.put(i, from.get(i));
    }
  }

  /** Returns a direct view of the whole buffer, which must not be used after close. */
  ByteBuffer view() {
    return new Pointer(address()).getByteBuffer(0, length);
  }

  /** Applies a bit mask to the first byte. */
  void maskFirst(int mask) {
    Pointer first = new Pointer(at(0));
    first.setByte(0, (byte) (first.getByte(0) & mask));
  }

  @Override
  public void close() {
    if (address != 0) {
      LibcryptoNumbers.CRYPTO_secure_clear_free(address, length, 0, 0);
      address = 0;
      VectorRegisters.overwrite();
    }
  }
}
