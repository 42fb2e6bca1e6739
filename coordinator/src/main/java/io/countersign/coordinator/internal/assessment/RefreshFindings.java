package io.countersign.coordinator.internal.assessment;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.DueRefresh;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import java.time.Instant;
import java.util.Optional;

/**
 * Reports for {@code status} that keys are due for a refresh, which replaces their shares and keeps
 * the public key. Reports nothing once all due refreshes are ordered, because other findings then
 * show their progress.
 */
final class RefreshFindings {
  private RefreshFindings() {}

  static Optional<Finding> of(Ring ring, Instant now) {
    return DueRefresh.of(ring, now)
        .filter(
            due ->
                due.keys().stream().anyMatch(key -> ReshareOrder.pending(ring, key, now).isEmpty()))
        .map(
            due ->
                Finding.of(
                    FindingCause.REFRESH_DUE,
                    "refresh",
                    Finding.State.ADVICE,
                    "is due for " + due.text(),
                    Step.run("key", "refresh", "--all", "--card", "CARD").administered()));
  }
}
