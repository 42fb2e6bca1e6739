package io.countersign.client.internal.ssh;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;

/** The strings of RFC 4251, section 5, and the RSA key of RFC 4253, section 6.6. */
public final class SshEncoding {
  private static final String KEY_TYPE = "ssh-rsa";

  private SshEncoding() {}

  /** Returns a key as in an {@code id_rsa.pub} file, without a comment or line end. */
  public static String line(RSAPublicKey key) {
    return KEY_TYPE + " " + Base64.getEncoder().encodeToString(key(key));
  }

  static byte[] key(RSAPublicKey key) {
    return strings(
        ascii(KEY_TYPE), key.getPublicExponent().toByteArray(), key.getModulus().toByteArray());
  }

  /** Concatenates the values, each after its length. */
  static byte[] strings(byte[]... values) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (byte[] value : values) {
      out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(value.length).array());
      out.writeBytes(value);
    }
    return out.toByteArray();
  }

  /**
   * Reads one string.
   *
   * @throws BufferUnderflowException if it is cut
   */
  static byte[] string(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] value = new byte[length];
    in.get(value);
    return value;
  }

  /** As {@link #string}, as UTF-8. */
  static String text(ByteBuffer in) {
    return new String(string(in), StandardCharsets.UTF_8);
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
