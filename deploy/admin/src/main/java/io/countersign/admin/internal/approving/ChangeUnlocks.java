package io.countersign.admin.internal.approving;

import io.countersign.admin.AdminException;
import io.countersign.admin.Listener;
import io.countersign.agent.internal.delegation.Authority;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.internal.unlock.AdvanceUnlock;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds and verifies the unlock requests ({@link AdvanceUnlock}) that accompany a proposed
 * configuration record, so that an approver's one decision covers them all. Each must open a locked
 * key's shares only for the resharing that exactly this record orders.
 */
public final class ChangeUnlocks {
  private record Part(Approver seat, Approver.VerifiedRequest asked, UnlockDocument document) {
    String line() {
      return "also unlocks key %s at %s, only for this change's resharing"
          .formatted(document.key(), String.join(", ", document.devices()));
    }
  }

  private final List<Part> parts = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  private ChangeUnlocks() {}

  /** Finds a change's unlock requests in the person's inbox. Only an open change has any. */
  public static ChangeUnlocks of(
      Approver person, Approver.VerifiedRequest change, Optional<String> behalf)
      throws InterruptedException {
    ChangeUnlocks found = new ChangeUnlocks();
    if (Feature.ONE_ROUND_REFRESH.in(person.ring().formatVersion())
        && SigningRule.isRingRecord(change.signed().request())
        && !change.shown().view().over()) {
      for (RequestView view : person.inbox().list()) {
        if (claims(view, change.shown().view())) {
          found.add(person.again(), view, behalf, person.content(change));
        }
      }
    }
    return found;
  }

  /** Returns true if a listed request is named as an unlock for another. Nothing is verified. */
  static boolean claims(RequestView unlock, RequestView change) {
    return !unlock.over()
        && !change.over()
        && change.key().equals(RingRecord.SWA)
        && unlock.requester().equals(change.requester())
        && AdvanceUnlock.refersTo(unlock.name(), change.digest());
  }

  private void add(Approver seat, RequestView view, Optional<String> behalf, Octets record)
      throws InterruptedException {
    try {
      Approver.VerifiedRequest asked = seat.toDecide(view.id(), behalf);
      SigningRequest request = asked.signed().request();
      UnlockDocument document = UnlockDocument.read(request, seat.content(asked));
      if (!document.order().equals(AdvanceUnlock.hashOf(record))
          || !document.opensBriefly(seat.ring())) {
        leaveOut(view, "the request is not limited to this change");
      } else if (!Authority.isEntitled(seat.ring(), seat.principal(), request)) {
        leaveOut(view, "your approval does not count for it, so others must approve it");
      } else {
        parts.add(new Part(seat, asked, document));
      }
    } catch (EvidenceException | AdminException | IllegalArgumentException e) {
      leaveOut(view, String.valueOf(e.getMessage()));
    }
  }

  private void leaveOut(RequestView view, String reason) {
    notes.add(SafeText.line("does not unlock key %s: %s".formatted(view.key(), reason)));
  }

  /** Returns the lines to show below the record's sheet. */
  public List<String> lines() {
    return Stream.concat(parts.stream().map(Part::line), notes.stream())
        .map(line -> "approving " + line)
        .toList();
  }

  /**
   * Approves the unlock requests. Call it before the record is approved, which may finish the
   * resharing.
   */
  public void approve(Duration validFor, String comment, Listener listener)
      throws IOException, InterruptedException {
    for (Part part : parts) {
      try {
        var _ =
            PreparedApproval.of(
                    part.seat(),
                    part.asked(),
                    new DocumentCheck("", /* full= */ true),
                    Optional.empty())
                .submit(validFor, comment, listener);
      } catch (ApiException | AdminException e) {
        reportRefusal(part, e, listener);
      }
    }
  }

  /** Refuses the unlock requests, or withdraws their approvals, as {@link Dissents#submit} does. */
  public void dissent(String act, String reason, Listener listener) throws InterruptedException {
    for (Part part : parts) {
      try {
        var _ = Dissents.submit(part.seat(), part.asked(), act, reason, listener);
      } catch (ApiException | AdminException e) {
        reportRefusal(part, e, listener);
      }
    }
  }

  /** Reports a rejected decision on an unlock request, so that the one on the record goes on. */
  private static void reportRefusal(Part part, RuntimeException failure, Listener listener) {
    if (failure instanceof ApiException api && api.transientFailure()) {
      throw failure;
    }
    listener.progress(
        SafeText.line(
            "your decision does not cover the unlocking of key %s: %s"
                .formatted(part.document().key(), failure.getMessage())));
  }
}
