package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.CountsView;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Converts a coordinator's counters since process start to Prometheus metrics. */
final class CountMetrics {
  private CountMetrics() {}

  static List<MetricSnapshot> of(CountsView view) {
    List<MetricSnapshot> all = new ArrayList<>();
    all.add(
        counter("countersign_requests_accepted", "Requests that were accepted.", view.accepted()));
    all.add(
        counters(
            "countersign_requests_ended", "Requests by how they ended.", "state", view.ended()));
    all.add(counter("countersign_attempts", "Attempts that were planned.", view.attempts()));
    all.add(counter("countersign_attempts_failed", "Attempts that failed.", view.failedAttempts()));
    all.add(
        counter(
            "countersign_partial_signatures",
            "Partial signatures and hops in released signatures.",
            view.partials()));
    all.add(
        counters(
            "countersign_refusals",
            "Refused calls, by the check that failed.",
            "check",
            view.refusals()));
    all.add(culprits(view));
    all.add(latency(view));
    Map<String, Integer> queues = new LinkedHashMap<>();
    queues.put("attempts", view.attemptsWaiting());
    queues.put("documents-for-agents", view.copiesWaiting());
    GaugeSnapshot.Builder waiting =
        GaugeSnapshot.builder()
            .name("countersign_requests_waiting")
            .help("Requests that wait for their turn.");
    queues.forEach((queue, length) ->
        waiting.dataPoint(
            GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(Labels.of("queue", queue))
                .value(length)
                .build()));
    all.add(waiting.build());
    all.add(
        ages(
            "countersign_node_last_answer_seconds",
            "Seconds since a device or approvers' node last answered.",
            view,
            CountsView.NodeAges::answer));
    all.add(
        ages(
            "countersign_node_log_head_seconds",
            "Seconds since a device or approvers' node last sent a log checkpoint.",
            view,
            CountsView.NodeAges::logHead));
    all.add(
        ages(
            "countersign_device_heartbeat_seconds",
            "Seconds since a guarded device last heard as many heartbeat sources as it needs.",
            view,
            CountsView.NodeAges::beats));
    all.add(
        Metrics.gauge(
            "countersign_source_silence_seconds",
            "Seconds since a device last heard a heartbeat source, as of its last report.",
            view.sources(),
            one -> Labels.of("node", one.device(), "source", one.source()),
            one -> one.millis() / 1e3));
    all.add(
        ends(
            "countersign_certificate_not_after_seconds",
            "Expiry of a party's TLS certificate, seconds since 1970.",
            "party",
            view.certificates()));
    all.add(
        ends(
            "countersign_card_not_after_seconds",
            "Expiry of an agent's card, seconds since 1970.",
            "agent",
            view.cards()));
    return all;
  }

  private static MetricSnapshot ends(
      String name, String help, String whose, Map<String, Long> seconds) {
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
    seconds.forEach((one, end) ->
        gauge.dataPoint(
            GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(Labels.of(whose, one))
                .value(end)
                .build()));
    return gauge.build();
  }

  /** Returns a gauge with one value for each node that has one. */
  private static MetricSnapshot ages(
      String name, String help, CountsView view, ToLongFunction<CountsView.NodeAges> millis) {
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
    view.nodes().stream()
        .filter(node -> millis.applyAsLong(node) >= 0)
        .forEach(node ->
            gauge.dataPoint(
                GaugeSnapshot.GaugeDataPointSnapshot.builder()
                    .labels(Labels.of("node", node.node(), "role", node.role()))
                    .value(millis.applyAsLong(node) / 1e3)
                    .build()));
    return gauge.build();
  }

  private static MetricSnapshot counter(String name, String help, long value) {
    return CounterSnapshot.builder()
        .name(name)
        .help(help)
        .dataPoint(point(Labels.EMPTY, value))
        .build();
  }

  private static MetricSnapshot counters(
      String name, String help, String label, Map<String, Long> values) {
    CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(help);
    values.forEach((key, value) -> counter.dataPoint(point(Labels.of(label, key), value)));
    return counter.build();
  }

  private static CounterSnapshot.CounterDataPointSnapshot point(Labels labels, long value) {
    return CounterSnapshot.CounterDataPointSnapshot.builder()
        .labels(labels)
        .value((double) value)
        .build();
  }

  private static MetricSnapshot culprits(CountsView view) {
    CounterSnapshot.Builder counter =
        CounterSnapshot.builder()
            .name("countersign_culprits")
            .help("Wrong partial signatures, by device and failed check.");
    view.culprits()
        .forEach(one ->
            counter.dataPoint(
                point(Labels.of("device", one.device(), "check", one.check()), one.times())));
    return counter.build();
  }

  private static MetricSnapshot latency(CountsView view) {
    List<Double> bounds = new ArrayList<>(CountsView.BOUNDS);
    bounds.add(Double.POSITIVE_INFINITY);
    return HistogramSnapshot.builder()
        .name("countersign_request_signed_seconds")
        .help("From the acceptance of a request to its signature.")
        .dataPoint(
            HistogramSnapshot.HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, view.signedWithin()))
                .sum(view.signedSeconds())
                .build())
        .build();
  }
}
