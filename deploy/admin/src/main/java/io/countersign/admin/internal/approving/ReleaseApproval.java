package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Holds one person's approvals of a release's batches, verified but not yet signed. Only the
 * batches on the sheet, the description that the person reads, are ever signed.
 */
public final class ReleaseApproval {
  private final List<ReleaseBatches.Part> parts;
  private final List<PreparedApproval> approvals;
  private final ReleaseSheet sheet;

  /** Verifies each open batch that the person may approve, as {@link PreparedApproval#of} does. */
  public ReleaseApproval(ReleaseBatches batches, DocumentCheck named, Optional<String> digest)
      throws IOException, InterruptedException {
    for (ReleaseBatches.Part part : batches.parts()) {
      if (ReleaseDecision.hasFailed(part.view())) {
        throw new AdminException(
            Reason.REFUSED,
            "nothing is signed: the requester must ask again, because the %s's batch for key %s is %s"
                .formatted(
                    batches.release().word(),
                    part.key(),
                    Sheet.of(part.seat(), part.asked()).summary().progress()));
      }
    }
    DocumentCheck copies = named.forRelease(batches);
    parts = batches.those(part -> part.isOwn() && !part.view().over());
    approvals =
        ReleaseBatches.checkEach(
            parts, part -> PreparedApproval.of(part.seat(), part.asked(), copies.again(), digest));
    sheet =
        new ReleaseSheet(
            batches.release(),
            approvals.stream().map(PreparedApproval::sheet).toList(),
            PreviousRound.lines(batches, copies.directory()),
            OmittedCopies.lines(batches, copies));
  }

  public ReleaseSheet sheet() {
    return sheet;
  }

  /** Fails if any key would not count its approval. */
  public void requireShown() {
    approvals.forEach(PreparedApproval::requireShown);
  }

  /** Signs and sends the approvals. A repeat signs only those that do not count yet. */
  public ReleaseDecision submit(Duration validFor, String comment, Listener listener)
      throws InterruptedException {
    requireShown();
    return ReleaseDecision.of(
        sheet,
        parts,
        part -> approvals.get(parts.indexOf(part)).submit(validFor, comment, listener),
        (part, refusal) -> false,
        listener);
  }
}
