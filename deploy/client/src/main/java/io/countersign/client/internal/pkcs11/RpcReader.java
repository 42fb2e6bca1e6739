package io.countersign.client.internal.pkcs11;

import java.net.ProtocolException;
import java.nio.ByteBuffer;

/** Reads the big-endian values of one request. No length in it is trusted. */
final class RpcReader {
  /** The length of a byte string that stands for a null pointer. */
  private static final int NULL = -1;

  private static final int MAX_COUNT = 256;

  private final ByteBuffer buffer;

  RpcReader(byte[] request) {
    buffer = ByteBuffer.wrap(request);
  }

  byte oneByte() throws ProtocolException {
    return need(Byte.BYTES).get();
  }

  int uint32() throws ProtocolException {
    return need(Integer.BYTES).getInt();
  }

  long ulong() throws ProtocolException {
    return need(Long.BYTES).getLong();
  }

  /** Reads the number of elements of a template. */
  int count() throws ProtocolException {
    int count = uint32();
    if (count < 0 || count > MAX_COUNT) {
      throw new ProtocolException("a template has over " + MAX_COUNT + " attributes");
    }
    return count;
  }

  /** Reads the size of a caller's buffer, which is 0 if the caller only asks for a length. */
  int capacity() throws ProtocolException {
    // Some versions of p11-kit send -1 for a buffer of size 0.
    return Math.max(0, uint32());
  }

  /** Reads bytes that follow their length. */
  byte[] string() throws ProtocolException {
    int length = uint32();
    return bytes(length == NULL ? 0 : length);
  }

  /** Reads a byte array argument. A null pointer counts as empty. */
  byte[] array() throws ProtocolException {
    if (oneByte() != 0) {
      return string();
    }
    if (uint32() != 0) {
      throw new ProtocolException("an array has a length and no content");
    }
    return new byte[0];
  }

  byte[] bytes(int length) throws ProtocolException {
    need(length);
    byte[] bytes = new byte[length];
    buffer.get(bytes);
    return bytes;
  }

  int remaining() {
    return buffer.remaining();
  }

  /** Checks that the request has been read completely. */
  void end() throws ProtocolException {
    if (buffer.hasRemaining()) {
      throw new ProtocolException("a request has bytes after its last argument");
    }
  }

  private ByteBuffer need(int length) throws ProtocolException {
    if (length < 0 || length > buffer.remaining()) {
      throw new ProtocolException("a request is shorter than its arguments");
    }
    return buffer;
  }
}
