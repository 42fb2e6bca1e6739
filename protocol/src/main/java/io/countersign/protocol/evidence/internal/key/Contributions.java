package io.countersign.protocol.evidence.internal.key;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * What a device signs with its identity key in an attempt, for both types of key. The vote for an
 * Ed25519 key is a signature followed by the nonce commitment that it covers.
 */
public final class Contributions {
  private static final int SIGNATURE_BYTES = 64;

  private Contributions() {}

  /**
   * @param commitment empty for an RSA key
   */
  public static Octets vote(
      HeaderHash header, int device, Octets commitment, UnaryOperator<Octets> identity) {
    Octets signature = identity.apply(voted(header, device, commitment));
    return Octets.of(
        ByteBuffer.allocate(signature.length() + commitment.length())
            .put(signature.asBuffer())
            .put(commitment.asBuffer())
            .array());
  }

  /** Returns true if the voter signed the vote. The points of a commitment are not checked here. */
  public static boolean isVote(
      Ring.KeySet key, Ring.Party voter, HeaderHash header, int device, Octets vote) {
    return vote.length()
            == SIGNATURE_BYTES + (KeyType.of(key).needsNonces() ? NonceCommitment.BYTES : 0)
        && voter.verify(
            voted(header, device, commitment(vote)).toByteArray(),
            Arrays.copyOf(vote.toByteArray(), SIGNATURE_BYTES));
  }

  /** Returns the nonce commitment of a verified vote; no bytes for an RSA key. */
  public static Octets commitment(Octets vote) {
    return Octets.of(Arrays.copyOfRange(vote.toByteArray(), SIGNATURE_BYTES, vote.length()));
  }

  /** Returns false if a verified vote commits to a point outside of the group. */
  public static boolean hasValidPoints(Octets vote) {
    try {
      if (vote.length() > SIGNATURE_BYTES) {
        var _ = NonceCommitment.decode(commitment(vote).toByteArray());
      }
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static Octets voted(HeaderHash header, int device, Octets commitment) {
    return commitment.length() == 0
        ? SignedOctets.vote(header, device)
        : new Enc()
            .text("countersign/frost-vote")
            .octets(header.octets())
            .number(device)
            .octets(commitment)
            .toOctets();
  }

  /**
   * Returns the signed bytes of an Ed25519 partial signature. They cover the commitments, so that
   * nobody can blame a device by showing its value beside others.
   */
  public static Octets frostPartial(
      HeaderHash header, int device, Map<Integer, Octets> commitments, Octets partial) {
    Enc list = new Enc();
    new TreeMap<>(commitments)
        .forEach((signer, commitment) -> list.number(signer).octets(commitment));
    return new Enc()
        .text("countersign/frost-partial")
        .octets(header.octets())
        .number(device)
        .nested(list)
        .octets(partial)
        .toOctets();
  }
}
