package io.countersign.device.internal.core;

import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.device.internal.check.ShareInventory;
import io.countersign.device.internal.ledger.Attempt;
import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.ledger.VoteEvidence;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.Repair;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Enforces pauses in a signing device: refuses a request that a person's {@link Pause} or the local
 * operator has stopped. It runs before the device votes (commits to a signing attempt), before each
 * use of a share, and before a result leaves.
 */
record PauseCheck(Ring ring, ShareInventory holdings) {
  /** Checks a request, and returns the ledger, which notes if the content is a revocation. */
  AttemptLedger beforeVote(
      AttemptLedger ledger, PrepareChecks.Checked checked, @Nullable Octets content) {
    SigningRequest request = checked.request().request();
    Repair repair = Repair.of(ring, request, content);
    SignedRequest approved = checked.mandate().map(Mandate::parent).orElse(checked.request());
    require(ledger, request, approved.id(), approved.request(), repair);
    return repair == Repair.of(ring, request, null)
        ? ledger
        : ledger.with(ledger.pauses().withRevocation(checked.request().id()));
  }

  /** Checks a request again, without its content, since a pause may have come after the vote. */
  void afterVote(AttemptLedger ledger, Octets id, Attempt attempt) {
    SigningRequest request = ledger.request(id).orElseThrow().request();
    Repair repair =
        ledger.pauses().revocations().contains(id)
            ? Repair.REVOCATION
            : Repair.of(ring, request, null);
    Optional<VoteEvidence.Parent> parent = attempt.basis().evidence().mandate();
    require(
        ledger,
        request,
        parent.map(VoteEvidence.Parent::id).orElse(id),
        parent.map(VoteEvidence.Parent::request).orElse(request),
        repair);
  }

  private void require(
      AttemptLedger ledger,
      SigningRequest request,
      Octets id,
      SigningRequest approved,
      Repair repair) {
    ledger.pauses().requireNone(request, id, approved, repair);
    Optional<String> local = repair == Repair.NONE ? holdings.localPause() : Optional.empty();
    if (local.isPresent()) {
      throw new RefusalException(Refusal.Code.NOT_READY, Pause.CHECK, local.get());
    }
  }
}
