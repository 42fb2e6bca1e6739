package io.countersign.coordinator.internal.assessment;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;

/** Findings as a Prometheus gauge, the same in every process that has any. */
public final class FindingMetric {
  private FindingMetric() {}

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
