package io.countersign.assessment.internal;

import java.util.List;

/**
 * A pause (one person's signed order to stop signing) and its progress, as the coordinator's API
 * shows them.
 *
 * @param pause the signed pause
 * @param state {@link #PAUSING}, {@link #STOPPED}, {@link #RESUMING} or {@link #RESUMED}
 * @param receipts the devices' signed acknowledgements of the pause, or of its end once it is
 *     resumed
 * @param missing the devices without such a receipt
 * @param quorumOf the key whose people resume
 * @param resumers those people
 * @param resumedBy those of them who have signed
 * @param waiting the open requests that the pause holds back, grants and batches first
 */
public record PauseView(
    String id,
    String pause,
    String person,
    String scope,
    String name,
    String reason,
    long issued,
    String state,
    List<String> receipts,
    List<String> missing,
    String quorumOf,
    List<String> resumers,
    List<String> resumedBy,
    List<Waiting> waiting) {
  /** Too few devices have acknowledged the pause. */
  public static final String PAUSING = "pausing";

  /** The devices without the pause are too few to sign. */
  public static final String STOPPED = "stopped";

  /** A quorum has resumed, and a device still has the pause. */
  public static final String RESUMING = "resuming";

  public static final String RESUMED = "resumed";

  public PauseView {
    receipts = List.copyOf(receipts);
    missing = List.copyOf(missing);
    resumers = List.copyOf(resumers);
    resumedBy = List.copyOf(resumedBy);
    waiting = List.copyOf(waiting);
  }

  /** An open request, batch or grant. */
  public record Waiting(
      String id, String key, String requester, String purpose, String name, long notAfter) {}

  /** The answer of every route for pauses, oldest first. */
  public record Listing(List<PauseView> pauses) {
    public Listing {
      pauses = List.copyOf(pauses);
    }
  }
}
