package io.countersign.client.internal.pkcs11;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Writes the big-endian values of one message. */
final class RpcWriter {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  /** Begins a message with its call number and type signature. */
  static RpcWriter message(int call, String signature) {
    return new RpcWriter().uint32(call).string(signature.getBytes(StandardCharsets.US_ASCII));
  }

  RpcWriter oneByte(int value) {
    out.write(value);
    return this;
  }

  RpcWriter uint32(int value) {
    return bytes(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
  }

  RpcWriter ulong(long value) {
    return bytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
  }

  RpcWriter bytes(byte[] bytes) {
    out.writeBytes(bytes);
    return this;
  }

  /** Writes bytes after their length. */
  RpcWriter string(byte[] bytes) {
    return uint32(bytes.length).bytes(bytes);
  }

  /** Writes ASCII text, padded with spaces to the width of its field. */
  RpcWriter padded(String text, int width) {
    return string((text + " ".repeat(width - text.length())).getBytes(StandardCharsets.US_ASCII));
  }

  RpcWriter version(int major, int minor) {
    return oneByte(major).oneByte(minor);
  }

  RpcWriter array(byte[] bytes) {
    return oneByte(1).string(bytes);
  }

  /** Writes the length of an array that the caller has no room for. */
  RpcWriter lengthOnly(int length) {
    return oneByte(0).uint32(length);
  }

  /** Writes the values, or only their number if the caller's buffer is too small. */
  RpcWriter ulongs(List<Long> values, int capacity) {
    if (values.size() > capacity) {
      return lengthOnly(values.size());
    }
    oneByte(1).uint32(values.size());
    values.forEach(this::ulong);
    return this;
  }

  byte[] toByteArray() {
    return out.toByteArray();
  }
}
