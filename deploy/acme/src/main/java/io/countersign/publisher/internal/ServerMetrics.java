package io.countersign.publisher.internal;

import io.countersign.admin.Listener;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.findings.FindingMetric;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.web.internal.Reply;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What a server reports about one key: Prometheus metrics, and a line for each new failure.
 * Thread-safe.
 */
public final class ServerMetrics {
  private static final String FAILED = "failed";
  private static final Duration LONGEST_ROUND = Duration.ofMinutes(5);

  private final String prefix;
  private final String key;
  private final Listener listener;
  private final Map<String, Long> events = new ConcurrentHashMap<>();
  private final Map<String, Long> gauges = new ConcurrentHashMap<>();
  private final Map<String, String> lastCauses = new ConcurrentHashMap<>();

  /** How long each kind of upkeep counts as working, so that one that hangs is noticed. */
  private final Map<String, Deadline> working = new ConcurrentHashMap<>();

  /** Empty until the first assessment. */
  private volatile Optional<List<Finding>> findings = Optional.empty();

  /**
   * @param known the events, which start at zero
   */
  public ServerMetrics(String server, String key, List<String> known, Listener listener) {
    this.prefix = "countersign_" + server + "_";
    this.key = key;
    this.listener = listener;
    known.forEach(event -> events.put(event, 0L));
    events.put(FAILED, 0L);
  }

  public void count(String event) {
    events.merge(event, 1L, Long::sum);
  }

  /** Counts an event, and prints a line about it. */
  public void log(String event, String line) {
    count(event);
    listener.progress("key " + key + ": " + line);
  }

  void set(String gauge, long value) {
    gauges.put(gauge, value);
  }

  /** Records whether the last round of upkeep worked. */
  void healthy(String what, boolean healthy) {
    working.put(what, Deadline.after(healthy ? LONGEST_ROUND : Duration.ZERO));
    if (healthy && lastCauses.remove(what) != null) {
      listener.progress("key " + key + ": " + what + " works again");
    }
  }

  public void failed(String what, Exception failure) {
    count(FAILED);
    String cause = Causes.of(failure).replaceAll("\\p{C}", "?");
    if (!cause.equals(lastCauses.put(what, cause))) {
      listener.progress("warning: key %s: %s failed: %s".formatted(key, what, cause));
    }
  }

  /** Replaces the findings, and prints those that are new. */
  public void found(List<Finding> now) {
    List<Finding> before = findings.orElse(List.of());
    findings = Optional.of(now);
    now.stream()
        .filter(one -> !before.contains(one))
        .forEach(one -> listener.progress("warning: " + one.subject() + ": " + one.sentence()));
  }

  private boolean isHealthy() {
    return working.values().stream().noneMatch(Deadline::hasPassed)
        && findings
            .filter(all -> all.stream().allMatch(one -> one.state() == Finding.State.ADVICE))
            .isPresent();
  }

  public WebRoute healthRoute() {
    return healthRoute(List.of(this));
  }

  static WebRoute healthRoute(List<ServerMetrics> all) {
    return WebRoute.get(
        "/health",
        call -> {
          boolean healthy = all.stream().allMatch(ServerMetrics::isHealthy);
          Reply answer = Reply.json(Map.of("healthy", healthy));
          return new Reply(healthy ? 200 : 503, answer.type(), answer.body());
        });
  }

  public WebRoute route() {
    return route(List.of(this));
  }

  static WebRoute route(List<ServerMetrics> all) {
    return WebRoute.get(
        "/metrics",
        call -> {
          ByteArrayOutputStream text = new ByteArrayOutputStream();
          PrometheusTextFormatWriter.create().write(text, snapshots(all));
          return Reply.ok(PrometheusTextFormatWriter.CONTENT_TYPE, text.toByteArray());
        });
  }

  private static MetricSnapshots snapshots(List<ServerMetrics> all) {
    CounterSnapshot.Builder counters = CounterSnapshot.builder().name(all.get(0).prefix + "events");
    Map<String, GaugeSnapshot.Builder> byName = new HashMap<>();
    for (ServerMetrics one : all) {
      one.set("healthy", one.isHealthy() ? 1 : 0);
      one.events.forEach((event, count) ->
          counters.dataPoint(
              CounterSnapshot.CounterDataPointSnapshot.builder()
                  .labels(Labels.of("key", one.key, "event", event))
                  .value(count.doubleValue())
                  .build()));
      one.gauges.forEach((name, value) ->
          byName
              .computeIfAbsent(one.prefix + name, GaugeSnapshot.builder()::name)
              .dataPoint(
                  GaugeSnapshot.GaugeDataPointSnapshot.builder()
                      .labels(Labels.of("key", one.key))
                      .value(value.doubleValue())
                      .build()));
    }
    MetricSnapshots.Builder snapshots = MetricSnapshots.builder().metricSnapshot(counters.build());
    byName.values().forEach(gauge -> snapshots.metricSnapshot(gauge.build()));
    snapshots.metricSnapshot(
        FindingMetric.of(
            all.stream().flatMap(one -> one.findings.orElse(List.of()).stream()).toList()));
    return snapshots.build();
  }
}
