package io.countersign.protocol.internal.ssh;

import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;

/** The strings of RFC 4251, section 5, and the keys of RFC 4253 and RFC 8709. */
public final class SshEncoding {
  public static final String RSA = "ssh-rsa";
  public static final String ED25519 = "ssh-ed25519";

  private SshEncoding() {}

  /** Returns a key as in an {@code id_rsa.pub} file, without a comment or line end. */
  public static String line(PublicKey key) {
    return line(key(key));
  }

  /** As {@link #line(PublicKey)}, for an encoded key or certificate. */
  public static String line(byte[] blob) {
    return text(ByteBuffer.wrap(blob)) + " " + Base64.getEncoder().encodeToString(blob);
  }

  /** Returns the fingerprint of an encoded key, as ssh-keygen prints it. */
  public static String fingerprint(Octets key) {
    return "SHA256:"
        + Base64.getEncoder().withoutPadding().encodeToString(key.sha256().toByteArray());
  }

  public static byte[] key(PublicKey key) {
    return key instanceof RSAPublicKey rsa
        ? strings(ascii(RSA), rsa.getPublicExponent().toByteArray(), rsa.getModulus().toByteArray())
        : strings(ascii(ED25519), Ed25519Keys.raw(key));
  }

  /** Concatenates the values, each after its length. */
  public static byte[] strings(byte[]... values) {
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
  public static byte[] string(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] value = new byte[length];
    in.get(value);
    return value;
  }

  /** As {@link #string}, as UTF-8. */
  public static String text(ByteBuffer in) {
    return new String(string(in), StandardCharsets.UTF_8);
  }

  public static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
