package io.countersign.protocol.internal.ed25519;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import org.bouncycastle.util.Arrays;
import org.bouncycastle.util.BigIntegers;

/** Public integers modulo the order of the Ed25519 group. */
public final class Scalars {
  public static final BigInteger ORDER =
      BigInteger.ONE.shiftLeft(252).add(new BigInteger("27742317777372353535851937790883648493"));
  public static final int BITS = 253;
  public static final int BYTES = 32;

  /** The length of a random number whose remainder is uniform. */
  public static final int WIDE_BITS = 512;

  private Scalars() {}

  /** Returns the remainder in 32 bytes, little-endian. */
  public static byte[] encode(BigInteger scalar) {
    return littleEndian(scalar.mod(ORDER));
  }

  /**
   * @throws IllegalArgumentException unless {@link #encode} gives these bytes
   */
  public static BigInteger decode(byte[] bytes) {
    BigInteger scalar = number(bytes);
    if (bytes.length != BYTES || scalar.compareTo(ORDER) >= 0) {
      throw new IllegalArgumentException("not a canonical scalar");
    }
    return scalar;
  }

  /** Returns the Lagrange coefficient at 0 of one of these distinct indices. */
  public static BigInteger lagrange(Collection<Integer> indices, int index) {
    BigInteger numerator = BigInteger.ONE;
    BigInteger denominator = BigInteger.ONE;
    for (int other : indices) {
      if (other != index) {
        numerator = numerator.multiply(BigInteger.valueOf(other));
        denominator = denominator.multiply(BigInteger.valueOf((long) other - index));
      }
    }
    return numerator.multiply(denominator.modInverse(ORDER)).mod(ORDER);
  }

  /** Returns the SHA-512 of the parts as a scalar. */
  static BigInteger hash(byte[]... parts) {
    return number(sha512(parts)).mod(ORDER);
  }

  static byte[] sha512(byte[]... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-512");
      for (byte[] part : parts) {
        digest.update(part);
      }
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-512", e);
    }
  }

  /** Returns the prefix of one of the ciphersuite's hash functions (RFC 9591, section 6.1). */
  static byte[] domain(String function) {
    return ("FROST-ED25519-SHA512-v1" + function).getBytes(StandardCharsets.US_ASCII);
  }

  public static BigInteger number(byte[] littleEndian) {
    return new BigInteger(1, Arrays.reverse(littleEndian));
  }

  static byte[] littleEndian(BigInteger number) {
    return Arrays.reverse(BigIntegers.asUnsignedByteArray(BYTES, number));
  }
}
