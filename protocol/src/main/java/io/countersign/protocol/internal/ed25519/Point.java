package io.countersign.protocol.internal.ed25519;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.util.BigIntegers;
import org.jspecify.annotations.Nullable;

/**
 * An element of the prime-order subgroup of Edwards25519. It is public, and so are the scalars that
 * multiply it. Immutable.
 */
public final class Point {
  public static final int BYTES = 32;
  public static final Point IDENTITY = new Point(Scalars.littleEndian(BigInteger.ONE));
  public static final Point BASE = new Point(HexFormat.of().parseHex("58" + "66".repeat(31)));

  private final byte[] encoded;

  private Point(byte[] encoded) {
    this.encoded = encoded;
  }

  /**
   * Decodes a point from another party. Bouncy Castle judges it on every host, because libsodium
   * 1.0.18 accepts some points of mixed order.
   *
   * @throws IllegalArgumentException for the identity, a point of small or mixed order, or an
   *     encoding that is not canonical
   */
  public static Point decode(byte[] bytes) {
    byte[] copy = bytes.clone();
    if (copy.length != BYTES || !Ed25519.validatePublicKeyFull(copy, 0)) {
      throw new IllegalArgumentException("not a point of the Ed25519 group");
    }
    return new Point(copy);
  }

  /** Decodes the result of {@link #number}, as {@link #decode(byte[])} does. */
  public static Point decode(BigInteger number) {
    return decode(BigIntegers.asUnsignedByteArray(BYTES, number));
  }

  /**
   * Multiplies the base point by the secret scalar at this address, in constant time. It needs
   * libsodium.
   */
  public static Point ofSecretAt(long address) {
    byte[] result = new byte[BYTES];
    return Sodium.crypto_scalarmult_ed25519_base_noclamp(result, address) == 0
        ? new Point(result)
        : IDENTITY;
  }

  public byte[] encode() {
    return encoded.clone();
  }

  /** Returns the encoding as a big-endian number, the form in a key's public data. */
  public BigInteger number() {
    return new BigInteger(1, encoded);
  }

  public Point plus(Point other) {
    if (equals(IDENTITY)) {
      return other;
    }
    if (!Sodium.isUsable()) {
      return new Point(JavaPoint.of(encoded).plus(JavaPoint.of(other.encoded)).encode());
    }
    byte[] sum = new byte[BYTES];
    return result(Sodium.crypto_core_ed25519_add(sum, encoded, other.encoded), sum);
  }

  public Point minus(Point other) {
    byte[] negated = other.encode();
    negated[BYTES - 1] ^= (byte) 0x80;
    return other.equals(IDENTITY) ? this : plus(new Point(negated));
  }

  public Point times(BigInteger scalar) {
    BigInteger reduced = scalar.mod(Scalars.ORDER);
    if (reduced.signum() == 0 || equals(IDENTITY)) {
      return IDENTITY;
    }
    if (!Sodium.isUsable()) {
      return new Point(JavaPoint.of(encoded).times(reduced).encode());
    }
    byte[] factor = Scalars.encode(reduced);
    byte[] product = new byte[BYTES];
    return result(
        equals(BASE)
            ? Sodium.crypto_scalarmult_ed25519_base_noclamp(product, factor)
            : Sodium.crypto_scalarmult_ed25519_noclamp(product, factor, encoded),
        product);
  }

  private static Point result(int status, byte[] encoded) {
    if (status != 0) {
      throw new IllegalStateException("libsodium rejected a point of the group");
    }
    return new Point(encoded);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Point that && Arrays.equals(encoded, that.encoded);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(encoded);
  }

  @Override
  public String toString() {
    return HexFormat.of().formatHex(encoded);
  }
}
