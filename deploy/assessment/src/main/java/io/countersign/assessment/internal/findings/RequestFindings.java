package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.BlockedRequest;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.Margin;
import java.time.Duration;
import java.util.List;

/**
 * Reports approved requests that are stuck. The other findings look at nodes and keys, so they call
 * a ring good in which only a request is at fault.
 */
public final class RequestFindings {
  /** Longer than a device's restart and the pauses between attempts. */
  static final Duration STUCK_AFTER = Duration.ofMinutes(2);

  private RequestFindings() {}

  /**
   * Returns a finding for each key that could sign, and has a stuck request. A key that cannot sign
   * has a finding of its own, whose cure frees its requests.
   */
  public static List<Finding> of(Facts.Reports reports, List<Margin> margins) {
    long now = reports.status().time();
    return reports.oversight().blocked().stream()
        .filter(request -> now - request.since() >= STUCK_AFTER.toSeconds())
        .filter(request -> canSign(request.key(), margins))
        .map(request -> finding(request, now, reports.status().coordinator()))
        .toList();
  }

  private static boolean canSign(String key, List<Margin> margins) {
    return margins.stream().anyMatch(margin -> margin.key().equals(key) && margin.spare() >= 0);
  }

  private static Finding finding(BlockedRequest request, long now, String coordinator) {
    return Finding.of(
        FindingCause.REQUEST_STUCK,
        "key " + request.key(),
        Finding.State.NEEDS_STEP,
        "the approved request %s has been stuck for %d minutes: %s"
            .formatted(
                request.request(),
                Duration.ofSeconds(now - request.since()).toMinutes(),
                request.missing()),
        Step.byHand("restart the coordinator, which loses no request or approval")
            .at(coordinator)
            .onlyIf("the request is still stuck once the devices that it names work")
            .in(Stage.REVIEW));
  }
}
