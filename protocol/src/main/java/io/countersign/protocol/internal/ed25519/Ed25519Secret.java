package io.countersign.protocol.internal.ed25519;

import java.math.BigInteger;
import org.bouncycastle.crypto.digests.SHA512Digest;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.util.Arrays;

/**
 * The signing scalar of an existing Ed25519 key (RFC 8032, section 5.1.5). The seed and the prefix
 * for nonces are dropped, because FROST draws its own nonces.
 *
 * <p>Secrets: the scalar, which cannot be wiped.
 */
public record Ed25519Secret(BigInteger scalar, Point publicKey) {
  /**
   * Expands a seed. The library derives the public key by itself, so a sharing of a wrong scalar
   * fails its check.
   */
  public static Ed25519Secret of(byte[] seed) {
    byte[] key = new byte[Point.BYTES];
    Ed25519.generatePublicKey(seed, 0, key, 0);
    SHA512Digest digest = new SHA512Digest();
    byte[] hash = new byte[digest.getDigestSize()];
    digest.update(seed, 0, seed.length);
    digest.doFinal(hash, 0);
    BigInteger lowHalf =
        new BigInteger(1, Arrays.reverseInPlace(hash), Scalars.BYTES, Scalars.BYTES);
    Arrays.clear(hash);
    BigInteger clamped = lowHalf.shiftRight(3).shiftLeft(3).clearBit(255).setBit(254);
    return new Ed25519Secret(clamped.mod(Scalars.ORDER), Point.decode(key));
  }

  @Override
  public String toString() {
    return "Ed25519Secret[redacted]";
  }
}
