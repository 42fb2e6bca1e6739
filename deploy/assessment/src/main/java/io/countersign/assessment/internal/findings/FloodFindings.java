package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.protocol.internal.net.Flood;
import java.util.List;

/**
 * Reports that callers without credentials are flooding the coordinator's API port. The finding is
 * only advice, so that strangers cannot make a health check fail.
 */
public final class FloodFindings {
  private FloodFindings() {}

  public static List<Finding> of(Facts.Reports reports) {
    return reports.signs().orElse(SignsOfLife.NONE).floods().stream()
        .map(flood -> finding(reports.status().coordinator(), flood))
        .toList();
  }

  private static Finding finding(String coordinator, Flood flood) {
    return Finding.of(
        FindingCause.API_FLOODED,
        "coordinator " + coordinator,
        State.ADVICE,
        "is delaying a flood of callers without credentials at its API port (waiting now: %d; busiest address: %s%s)"
            .formatted(
                flood.waiting(), flood.busiest(), flood.proxied() ? ", through a proxy" : ""),
        Step.byHand(
            "block strangers' addresses in the firewall or proxy; if that address is your own proxy, make it send the PROXY protocol and list it under coordinator.proxies in node.conf"));
  }
}
