package io.countersign.coordinator.internal.assessment;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.DueRefresh;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import java.time.Instant;
import java.util.Optional;

/** Reminds of a refresh that is due. One that has begun has the findings of a resharing. */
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
