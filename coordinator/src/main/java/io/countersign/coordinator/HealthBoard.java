package io.countersign.coordinator;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Where {@link HealthMonitor}, alone, writes the latest {@link Health} and requests read it, and where
 * requests write down for each other how long devices take.
 */
final class HealthBoard {
  private volatile boolean serving;
  private volatile Health latest = Health.NOTHING;
  private volatile LatencyEstimator latencies = LatencyEstimator.UNKNOWN;
  private volatile Map<String, Instant> headsReported = Map.of();

  Health latest() {
    return latest;
  }

  void write(Health health) {
    latest = health;
  }

  LatencyEstimator latencies() {
    return latencies;
  }

  /** A request saw how long devices took. */
  void saw(List<LatencyEstimator.Sample> seen) {
    if (!seen.isEmpty()) {
      synchronized (this) {
        latencies = latencies.with(seen);
      }
    }
  }

  /** When each node last said where its log stands, by the {@link MonotonicClock}. */
  Map<String, Instant> headsReported() {
    return headsReported;
  }

  /** Of {@link HealthMonitor} alone. */
  void headReported(String node, Instant now) {
    headsReported = With.entry(headsReported, node, now);
  }

  /** Requests hang on it from now on. */
  void serve() {
    serving = true;
  }

  /** Whether requests hang on it, or this coordinator stands by. */
  boolean isServing() {
    return serving;
  }
}
