package io.countersign.coordinator.internal.assessment.findings;

import io.countersign.coordinator.internal.assessment.Finding;
import io.countersign.coordinator.internal.assessment.FindingCause;
import io.countersign.coordinator.internal.assessment.Step;
import io.countersign.coordinator.internal.assessment.facts.Facts;
import io.countersign.coordinator.internal.assessment.facts.TooOldNodes;
import java.util.Optional;

/** Names the nodes whose release is too old to run beside this one. */
final class TooOldFindings {
  private TooOldFindings() {}

  static Optional<Finding> of(Facts facts) {
    return facts.tooOld().isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                FindingCause.NODE_TOO_OLD,
                "ring " + facts.ring().name(),
                Finding.State.NEEDS_STEP,
                TooOldNodes.describe(facts.tooOld()),
                Step.byHand(TooOldNodes.CURE)));
  }
}
