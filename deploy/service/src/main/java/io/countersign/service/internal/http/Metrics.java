package io.countersign.service.internal.http;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.findings.FindingMetric;
import io.countersign.service.internal.assessment.State;
import io.countersign.service.internal.node.Status;
import io.countersign.web.internal.Reply;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToDoubleFunction;

/** Counts calls, for Prometheus. Anybody may read the counts, so they name no caller or key. */
final class Metrics {
  private static final String PREFIX = "countersign_service_";
  private static final PrometheusTextFormatWriter WRITER = PrometheusTextFormatWriter.create();

  private record Series(String op, String outcome) {}

  private record Sums(LongAdder calls, LongAdder nanos) {}

  private final Map<Series, Sums> sums = new ConcurrentHashMap<>();

  /** Both names must come from a small, fixed set. */
  void count(String op, String outcome, long nanos) {
    Sums found =
        sums.computeIfAbsent(
            new Series(op, outcome), series -> new Sums(new LongAdder(), new LongAdder()));
    found.calls().increment();
    found.nanos().add(nanos);
  }

  Reply render(Status status, List<Finding> findings, int cachedKeys) throws IOException {
    GaugeSnapshot.Builder states =
        GaugeSnapshot.builder().name(PREFIX + "state").help("1 for the current state.");
    for (State state : State.values()) {
      double value = state.label().equals(status.state()) ? 1 : 0;
      states.dataPoint(new GaugeDataPointSnapshot(value, Labels.of("state", state.label()), null));
    }
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    WRITER.write(
        text,
        MetricSnapshots.of(
            states.build(),
            FindingMetric.of(findings),
            gauge("ready", "1 if applications are served.", status.ready() ? 1 : 0),
            gauge("record", "Number of the ring's record in force.", status.record()),
            gauge("policy_serial", "Serial of the policy in force, or 0.", status.policy()),
            gauge("calls_running", "Calls of applications that are running.", status.calls()),
            gauge("keys_cached", "Keys that the engines keep loaded.", cachedKeys),
            counter("calls", "Calls, by operation and outcome.", one -> one.calls().doubleValue()),
            counter("call_seconds", "Time spent in calls.", one -> one.nanos().sum() / 1e9)));
    return Reply.ok(WRITER.getContentType(), text.toByteArray());
  }

  private static GaugeSnapshot gauge(String name, String help, long value) {
    return GaugeSnapshot.builder()
        .name(PREFIX + name)
        .help(help)
        .dataPoint(new GaugeDataPointSnapshot((double) value, Labels.EMPTY, null))
        .build();
  }

  private CounterSnapshot counter(String name, String help, ToDoubleFunction<Sums> value) {
    CounterSnapshot.Builder counter = CounterSnapshot.builder().name(PREFIX + name).help(help);
    sums.forEach((series, one) ->
        counter.dataPoint(
            CounterDataPointSnapshot.builder()
                .labels(Labels.of("op", series.op(), "outcome", series.outcome()))
                .value(value.applyAsDouble(one))
                .build()));
    return counter.build();
  }
}
