package io.countersign.protocol.thresholdrsa;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * An immutable byte string that compares by content. Never use it for secrets: {@link #toString()}
 * prints the bytes.
 */
public final class Octets {
  /** The empty byte string. */
  public static final Octets EMPTY = new Octets(new byte[0]);

  private final byte[] bytes;

  /** Cached as in {@link String}; 0 until it is computed. */
  private int hash;

  private Octets(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Copies an array. */
  public static Octets of(byte[] bytes) {
    return new Octets(bytes.clone());
  }

  /**
   * Parses a hexadecimal string.
   *
   * @throws IllegalArgumentException if it is not valid hexadecimal
   */
  public static Octets ofHex(String hex) {
    return new Octets(HexFormat.of().parseHex(hex));
  }

  /** Returns the parts, one after another. */
  public static Octets join(List<Octets> parts) {
    ByteBuffer all = ByteBuffer.allocate(parts.stream().mapToInt(Octets::length).sum());
    parts.forEach(part -> all.put(part.bytes));
    return new Octets(all.array());
  }

  /** Returns the bytes from one index up to another, which must exist. */
  public Octets range(int from, int to) {
    Objects.checkFromToIndex(from, to, bytes.length);
    return new Octets(Arrays.copyOfRange(bytes, from, to));
  }

  /** Returns parts of this length, of which the bytes must be a multiple. */
  public List<Octets> split(int length) {
    return IntStream.range(0, Math.ceilDiv(bytes.length, length))
        .mapToObj(i -> range(i * length, (i + 1) * length))
        .toList();
  }

  /** Returns the number of bytes. */
  public int length() {
    return bytes.length;
  }

  /** A fresh copy; the caller owns it. */
  public byte[] toByteArray() {
    return bytes.clone();
  }

  /** Returns a read-only view, for content that is too large to copy. */
  public ByteBuffer asBuffer() {
    return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
  }

  /** Lower-case hexadecimal. */
  public String hex() {
    return HexFormat.of().formatHex(bytes);
  }

  /** Returns the SHA-256 hash of these bytes. */
  public Octets sha256() {
    return new Octets(Digests.sha256(bytes));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Octets that && MessageDigest.isEqual(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    int known = hash;
    if (known == 0) {
      known = Arrays.hashCode(bytes);
      hash = known;
    }
    return known;
  }

  @Override
  public String toString() {
    return hex();
  }
}
