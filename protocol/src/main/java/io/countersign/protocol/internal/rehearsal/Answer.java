package io.countersign.protocol.internal.rehearsal;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal;

/**
 * The reply to a {@link Question}. It shows nothing until the asker has verified it.
 *
 * @param detail the cause of a failure
 * @param proof for a share, the proofs of its rows; otherwise empty
 * @param signature by the device's identity key, or by the card
 */
public record Answer(
    String party, Octets challenge, String state, String detail, Octets proof, Octets signature) {
  public static final String PROVED = "proved";

  /** There is no answer yet: ask again. */
  public static final String PENDING = "pending";

  /** The device's approvers keep the share locked. */
  public static final String LOCKED = "locked";

  public static final String FAILED = "failed";

  public Answer {
    party = Refusal.shown(party, Refusal.MAX_CHECK);
    state = Refusal.shown(state, Refusal.MAX_CHECK);
    detail = Refusal.shown(detail, Refusal.MAX_DETAIL);
  }
}
