package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.PartyState;
import java.util.List;

/**
 * Replaces "down" with "wait and ask again" in the findings of {@code status}, for nodes that a
 * newly started coordinator has not heard yet. So nobody is told to repair a healthy node.
 */
public final class StartFindings {
  private StartFindings() {}

  public static void explain(List<Finding> findings, SignsOfLife signs, List<PartyState> parties) {
    if (signs.signs().stream().anyMatch(sign -> sign.is(SignOfLife.STARTING))) {
      findings.replaceAll(finding -> isUnheard(finding, parties) ? awaited(finding) : finding);
    }
  }

  private static boolean isUnheard(Finding finding, List<PartyState> parties) {
    return (finding.has(FindingCause.DEVICE_DOWN) || finding.has(FindingCause.APPROVERS_DOWN))
        && parties.stream()
            .anyMatch(party ->
                party.evidenceMillis() < 0 && finding.subject().endsWith(" " + party.name()));
  }

  private static Finding awaited(Finding silent) {
    return new Finding(
        silent.cause(),
        silent.subject(),
        State.UNKNOWN,
        "does not answer yet, and the coordinator has only just started",
        List.of(Step.byHand("wait a minute, and ask again").in(Stage.REPAIR)));
  }
}
