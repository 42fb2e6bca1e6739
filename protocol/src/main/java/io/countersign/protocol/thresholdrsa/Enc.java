package io.countersign.protocol.thresholdrsa;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Builder for the injective encoding {@code Enc(f1, f2, ...)}, which writes each field as a 4-byte
 * big-endian length followed by its bytes. It is used only as input to hashes and identity
 * signatures, and only for public values.
 */
public final class Enc {
  /** The row number of a key without rows: {@code 2^32 - 1} as an unsigned 4-byte number. */
  public static final int NONE = 0xFFFFFFFF;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  /** Creates an empty encoding. */
  public Enc() {}

  /** Returns an independent builder with the same fields. */
  Enc copy() {
    Enc copy = new Enc();
    copy.out.writeBytes(out.toByteArray());
    return copy;
  }

  /** Adds a field of bytes. */
  public Enc octets(byte[] field) {
    out.writeBytes(ByteBuffer.allocate(4).putInt(field.length).array());
    out.writeBytes(field);
    return this;
  }

  /** Adds a field of bytes. */
  public Enc octets(Octets field) {
    return octets(field.toByteArray());
  }

  /** Adds a field that is itself an encoding. */
  public Enc nested(Enc field) {
    return octets(field.out.toByteArray());
  }

  /**
   * Adds an ASCII string.
   *
   * @throws IllegalArgumentException if it has other characters
   */
  public Enc text(String field) {
    for (int i = 0; i < field.length(); i++) {
      if (field.charAt(i) > 0x7f) {
        throw new IllegalArgumentException("need ASCII, got " + field);
      }
    }
    return octets(field.getBytes(StandardCharsets.US_ASCII));
  }

  /** Adds an unsigned integer as 4 bytes. */
  public Enc number(int field) {
    return octets(ByteBuffer.allocate(4).putInt(field).array());
  }

  /**
   * Adds a group element or a modulus as exactly {@code length} bytes.
   *
   * @throws IllegalArgumentException if it does not fit
   */
  public Enc element(BigInteger field, int length) {
    return octets(BigEndian.encode(field, length));
  }

  /** Adds a signed big integer: lower-case hexadecimal, '-' if negative. */
  public Enc signed(BigInteger field) {
    return text(field.toString(16));
  }

  /** Returns the encoded fields. */
  public Octets toOctets() {
    return Octets.of(out.toByteArray());
  }

  /** SHA-256 of the encoding. */
  public Octets sha256() {
    return Octets.of(Digests.sha256(out.toByteArray()));
  }
}
