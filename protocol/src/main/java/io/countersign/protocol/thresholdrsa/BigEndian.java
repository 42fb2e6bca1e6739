package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.Arrays;

/**
 * Fixed-length big-endian encoding of non-negative integers: I2OSP and OS2IP of RFC 8017, section
 * 4. Unlike {@link BigInteger#toByteArray()}, it adds no sign byte and keeps leading zeros.
 *
 * <p>Timing: not constant. Use it only for public numbers, and for shares inside the dealer.
 */
public final class BigEndian {
  private BigEndian() {}

  /**
   * Encodes a value in exactly {@code length} bytes (I2OSP).
   *
   * @throws IllegalArgumentException if the value is negative or does not fit
   */
  public static byte[] encode(BigInteger value, int length) {
    if (value.signum() < 0 || value.bitLength() > 8L * length) {
      throw new IllegalArgumentException(
          "need 0 <= value < 2^" + 8L * length + ", got " + describe(value));
    }
    byte[] signed = value.toByteArray();
    byte[] octets = new byte[length];
    int used = Math.min(signed.length, length);
    System.arraycopy(signed, signed.length - used, octets, length - used, used);
    Arrays.fill(signed, (byte) 0);
    return octets;
  }

  /** Decodes bytes as an unsigned integer (OS2IP). */
  public static BigInteger decode(byte[] octets) {
    return new BigInteger(1, octets);
  }

  private static String describe(BigInteger value) {
    return value.signum() < 0 ? "a negative value" : "one of " + value.bitLength() + " bits";
  }
}
