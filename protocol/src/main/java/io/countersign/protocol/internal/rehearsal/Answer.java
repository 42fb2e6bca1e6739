package io.countersign.protocol.internal.rehearsal;

import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;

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

  private static final int MAX_DETAIL = 512;

  public Answer {
    party = Printable.of(party);
    state = Printable.of(state);
    detail =
        detail.substring(0, Math.min(detail.length(), MAX_DETAIL)).replaceAll("[^\\p{Print}]", "?");
  }
}
