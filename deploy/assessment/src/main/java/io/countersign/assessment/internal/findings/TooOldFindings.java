package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.TooOldNodes;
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
