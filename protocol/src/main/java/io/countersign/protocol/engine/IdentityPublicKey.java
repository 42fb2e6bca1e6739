package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.Digests;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;

/** A party's public identity key: a validated point on P-256. Immutable; compares by value. */
public final class IdentityPublicKey {
  /** DER before the point: SEQUENCE { SEQUENCE { ecPublicKey, prime256v1 }, BIT STRING. */
  private static final byte[] SPKI_PREFIX =
      HexFormat.of().parseHex("3059301306072a8648ce3d020106082a8648ce3d030107034200");

  private static final int SPKI_BYTES = SPKI_PREFIX.length + P256.POINT_BYTES;
  private static final byte UNCOMPRESSED = 4;
  private static final int SERIAL_BYTES = 16;

  private final byte[] spki;
  private final byte[] spkiSha256;
  private final VerifyingKey verifyingKey;

  private IdentityPublicKey(byte[] spki) {
    this.spki = spki;
    this.spkiSha256 = Digests.sha256(spki);
    this.verifyingKey = VerifyingKey.of(spki, point());
  }

  /**
   * Parses a SubjectPublicKeyInfo in its one accepted form: 91 bytes of DER with the named curve
   * P-256 and an uncompressed point on the curve.
   *
   * @throws IllegalArgumentException for anything else
   */
  public static IdentityPublicKey fromSpki(byte[] spki) {
    if (spki.length != SPKI_BYTES
        || !Arrays.equals(spki, 0, SPKI_PREFIX.length, SPKI_PREFIX, 0, SPKI_PREFIX.length)
        || spki[SPKI_PREFIX.length] != UNCOMPRESSED) {
      throw new IllegalArgumentException(
          "identity key must be a SubjectPublicKeyInfo of "
              + SPKI_BYTES
              + " bytes with the named curve P-256 and an uncompressed point, got "
              + spki.length
              + " bytes of another form");
    }
    byte[] point = Arrays.copyOfRange(spki, SPKI_PREFIX.length, SPKI_BYTES);
    BigInteger x = new BigInteger(1, point, 1, P256.SCALAR_BYTES);
    BigInteger y = new BigInteger(1, point, 1 + P256.SCALAR_BYTES, P256.SCALAR_BYTES);
    if (!P256.onCurve(x, y)) {
      throw new IllegalArgumentException(
          "identity key must be a point on P-256, got one that is not");
    }
    return new IdentityPublicKey(spki.clone());
  }

  /** Creates a key from an uncompressed point. */
  static IdentityPublicKey fromPoint(byte[] point) {
    byte[] spki = Arrays.copyOf(SPKI_PREFIX, SPKI_PREFIX.length + point.length);
    System.arraycopy(point, 0, spki, SPKI_PREFIX.length, point.length);
    return fromSpki(spki);
  }

  /** Returns a copy of the SubjectPublicKeyInfo in DER, 91 bytes. */
  public byte[] spki() {
    return spki.clone();
  }

  /**
   * Returns a copy of the SHA-256 hash of {@link #spki()}, which identifies a signer in session
   * ids.
   */
  public byte[] spkiSha256() {
    return spkiSha256.clone();
  }

  /** Returns the key's serial: the first 16 bytes of {@link #spkiSha256()} in lower-case hex. */
  public String serial() {
    return HexFormat.of().formatHex(spkiSha256, 0, SERIAL_BYTES);
  }

  /** Returns the uncompressed point, 65 bytes. */
  byte[] point() {
    return Arrays.copyOfRange(spki, SPKI_PREFIX.length, spki.length);
  }

  VerifyingKey verifyingKey() {
    return verifyingKey;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof IdentityPublicKey key && Arrays.equals(spki, key.spki);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(spki);
  }

  @Override
  public String toString() {
    return "IdentityPublicKey[" + serial() + "]";
  }
}
