package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.PauseView;
import io.countersign.assessment.internal.facts.PartyState;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds the Prometheus gauges for findings, pauses and the nodes' states, so that every process
 * exports them alike.
 */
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

  /** Returns the time of each pause in force, labelled with its target, person and reason. */
  public static GaugeSnapshot ofPauses(List<PauseView> pauses) {
    GaugeSnapshot.Builder gauge =
        GaugeSnapshot.builder()
            .name("countersign_pause_timestamp_seconds")
            .help("Start of each pause that no quorum has ended.");
    Map<Labels, Long> earliest = new LinkedHashMap<>();
    for (PauseView one : PauseFindings.inForce(pauses)) {
      earliest.merge(
          Labels.of(
              "subject",
              PauseFindings.subject(one),
              "person",
              one.person(),
              "reason",
              one.reason()),
          one.issued(),
          Math::min);
    }
    earliest.forEach((labels, issued) ->
        gauge.dataPoint(
            GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(labels)
                .value(issued.doubleValue())
                .build()));
    return gauge.build();
  }

  public static GaugeSnapshot of(List<Finding> findings) {
    GaugeSnapshot.Builder gauge =
        GaugeSnapshot.builder()
            .name("countersign_finding")
            .help("1 for each finding. 'countersign status' prints its cure.");
    findings.stream()
        .map(one ->
            Labels.of("cause", one.cause(), "state", one.state().label(), "subject", one.subject()))
        .distinct()
        .forEach(labels ->
            gauge.dataPoint(
                GaugeSnapshot.GaugeDataPointSnapshot.builder().labels(labels).value(1).build()));
    return gauge.build();
  }
}
