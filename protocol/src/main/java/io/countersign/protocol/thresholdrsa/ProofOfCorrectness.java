package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.Arrays;

/**
 * A zero-knowledge proof that a partial signature or hop was computed with the share that matches
 * the device's verification value. An instance is unverified until it is checked against its
 * statement. Not secret.
 *
 * @param c the challenge, {@code 0 <= c < 2^256}
 * @param z the response, {@code 0 <= z < 2^(shareBits + 384)}
 */
public record ProofOfCorrectness(BigInteger c, BigInteger z) {
  /** Length of a challenge in bytes. */
  public static final int CHALLENGE_OCTETS = 32;

  /**
   * Bits by which nonce and response are longer than a share: 256 for the challenge and 128 for
   * statistical hiding.
   */
  public static final int SLACK_BITS = 384;

  /** Returns the length of z in bytes: {@code ceil((shareBits + 384) / 8)}. */
  public static int responseOctets(int shareBits) {
    return (shareBits + SLACK_BITS + 7) / 8;
  }

  /**
   * Decodes c (32 bytes) followed by z ({@link #responseOctets} bytes).
   *
   * @throws CheckFailed {@code proof:length}
   */
  public static ProofOfCorrectness decode(PublicRecord record, Octets octets) {
    int wanted = CHALLENGE_OCTETS + responseOctets(record.shareBits());
    if (octets.length() != wanted) {
      throw new CheckFailed(
          "proof:length", "a proof has " + wanted + " bytes, got " + octets.length());
    }
    byte[] bytes = octets.toByteArray();
    return new ProofOfCorrectness(
        BigEndian.decode(Arrays.copyOf(bytes, CHALLENGE_OCTETS)),
        BigEndian.decode(Arrays.copyOfRange(bytes, CHALLENGE_OCTETS, bytes.length)));
  }

  /**
   * Encodes c followed by z, each at its fixed length.
   *
   * @throws CheckFailed {@code proof:range} if one of them does not fit
   */
  public Octets encode(PublicRecord record) {
    byte[] challenge = encodedChallenge().toByteArray();
    byte[] response = encodedResponse(record.shareBits()).toByteArray();
    byte[] both = Arrays.copyOf(challenge, challenge.length + response.length);
    System.arraycopy(response, 0, both, challenge.length, response.length);
    return Octets.of(both);
  }

  Octets encodedChallenge() {
    checkChallenge();
    return Octets.of(BigEndian.encode(c, CHALLENGE_OCTETS));
  }

  Octets encodedResponse(int shareBits) {
    checkResponse(shareBits);
    return Octets.of(BigEndian.encode(z, responseOctets(shareBits)));
  }

  /**
   * Rejects a challenge or response that is out of range, even by a multiple of the group order.
   */
  void checkRange(int shareBits) {
    checkChallenge();
    checkResponse(shareBits);
  }

  private void checkChallenge() {
    if (c.signum() < 0 || c.bitLength() > 8 * CHALLENGE_OCTETS) {
      throw new CheckFailed("proof:range", "c has " + c.bitLength() + " bits, need 0 <= c < 2^256");
    }
  }

  private void checkResponse(int shareBits) {
    int responseBits = shareBits + SLACK_BITS;
    if (z.signum() < 0 || z.bitLength() > responseBits) {
      throw new CheckFailed(
          "proof:range", "z has " + z.bitLength() + " bits, need 0 <= z < 2^" + responseBits);
    }
  }
}
