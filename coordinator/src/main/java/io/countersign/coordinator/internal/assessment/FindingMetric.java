package io.countersign.coordinator.internal.assessment;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;

/** Findings as a Prometheus gauge, the same in every process that has any. */
public final class FindingMetric {
  private FindingMetric() {}

  /** Returns the nodes' states. Cards and requesters are left out, since there may be thousands. */
  public static GaugeSnapshot ofNodes(List<PartyState> parties) {
    GaugeSnapshot.Builder gauge =
        GaugeSnapshot.builder()
            .name("countersign_party_state")
            .help("1 for the state of each node of the record.");
    for (PartyState party : parties) {
      if (party.runs()) {
        gauge.dataPoint(
            GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(
                    Labels.of("party", party.name(), "role", party.role(), "state", party.state()))
                .value(1)
                .build());
      }
    }
    return gauge.build();
  }

  public static GaugeSnapshot of(List<Finding> findings) {
    GaugeSnapshot.Builder gauge =
        GaugeSnapshot.builder()
            .name("countersign_finding")
            .help("1 for each finding. 'countersign status' prints its cure.");
    findings.stream()
        .map(
            one ->
                Labels.of(
                    "cause", one.cause(), "state", one.state().label(), "subject", one.subject()))
        .distinct()
        .forEach(
            labels ->
                gauge.dataPoint(
                    GaugeSnapshot.GaugeDataPointSnapshot.builder()
                        .labels(labels)
                        .value(1)
                        .build()));
    return gauge.build();
  }
}
