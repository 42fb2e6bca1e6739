package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.Facts;
import java.util.List;

/**
 * Reports a coordinator that cannot move old requests or certificates from its journal to archives.
 */
public final class ArchiveFindings {
  private ArchiveFindings() {}

  public static List<Finding> of(Facts.Reports reports) {
    if (reports.archiving().isEmpty()) {
      return List.of();
    }
    String coordinator = reports.status().coordinator();
    return List.of(
        Finding.of(
            FindingCause.REQUESTS_NOT_ARCHIVED,
            "coordinator " + coordinator,
            State.NEEDS_STEP,
            "cannot archive old requests or certificates, so its journal grows (%s)"
                .formatted(reports.archiving()),
            Step.byHand("remove that cause; the coordinator tries again every minute")));
  }
}
