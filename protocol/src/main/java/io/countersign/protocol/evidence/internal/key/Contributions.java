package io.countersign.protocol.evidence.internal.key;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.FrostNonces;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * What a device signs with its identity key in an attempt, for both types of key. The vote for an
 * Ed25519 key is a signature followed by the nonce commitments that it covers: one, or one for each
 * entry of a slice.
 */
public final class Contributions {
  private static final int SIGNATURE_BYTES = 64;

  private Contributions() {}

  /**
   * @param commitment empty for an RSA key
   */
  public static Octets vote(
      HeaderHash header, int device, Octets commitment, UnaryOperator<Octets> identity) {
    return Octets.join(List.of(identity.apply(voted(header, device, commitment)), commitment));
  }

  /**
   * Returns a vote as it is stored, with the hash that it signs in place of several commitments.
   */
  public static Octets compact(Octets vote) {
    return Octets.join(List.of(vote.range(0, SIGNATURE_BYTES), hashIfSeveral(commitment(vote))));
  }

  private static Octets hashIfSeveral(Octets commitments) {
    return commitments.length() > NonceCommitment.BYTES ? commitments.sha256() : commitments;
  }

  /**
   * Returns true if the voter signed the vote. The points of a commitment are not checked here.
   *
   * @param commitmentBytes their length, if the key needs nonces
   */
  public static boolean isVote(
      Ring.KeySet key,
      Ring.Party voter,
      HeaderHash header,
      int device,
      Octets vote,
      int commitmentBytes) {
    return vote.length() == SIGNATURE_BYTES + (KeyType.of(key).needsNonces() ? commitmentBytes : 0)
        && voter.verify(
            voted(header, device, commitment(vote)).toByteArray(),
            Arrays.copyOf(vote.toByteArray(), SIGNATURE_BYTES));
  }

  /** Returns the nonce commitment of a verified vote; no bytes for an RSA key. */
  public static Octets commitment(Octets vote) {
    return vote.range(SIGNATURE_BYTES, vote.length());
  }

  /** Returns the signers' commitments for one entry of a slice. */
  public static Map<Integer, Octets> ofEntry(Map<Integer, Octets> commitments, int entry) {
    Map<Integer, Octets> own = new TreeMap<>(commitments);
    own.replaceAll(
        (_, all) -> all.range(entry * NonceCommitment.BYTES, (entry + 1) * NonceCommitment.BYTES));
    return own;
  }

  /** Returns false if a verified vote commits to a point outside of the group. */
  public static boolean hasValidPoints(Octets vote) {
    try {
      commitment(vote)
          .split(NonceCommitment.BYTES)
          .forEach(one -> NonceCommitment.decode(one.toByteArray()));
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
            .octets(hashIfSeveral(commitment))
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

  /**
   * Returns what a device states of its values for a slice: their hash and, for an Ed25519 key,
   * each signature's R and challenge. Those identify a signature, and do not reveal it.
   *
   * @param commitments none for an RSA key
   */
  public static Octets statement(Map<Integer, Octets> commitments, Octets values) {
    Enc all = new Enc().octets(values);
    new TreeMap<>(commitments).forEach((signer, its) -> all.number(signer).octets(its));
    List<Octets> parts = new ArrayList<>(List.of(all.sha256()));
    if (!commitments.isEmpty()) {
      values
          .split(FrostNonces.ENTRY_BYTES)
          .forEach(one -> parts.add(one.range(Scalars.BYTES, one.length())));
    }
    return Octets.join(parts);
  }

  /** Returns the signed bytes of a device's receipt for a slice. */
  public static Octets receipt(HeaderHash header, int device, Octets statement) {
    return new Enc()
        .text("countersign/slice-receipt")
        .octets(header.octets())
        .number(device)
        .octets(statement)
        .toOctets();
  }
}
