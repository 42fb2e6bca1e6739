package io.countersign.coordinator.internal.health;

import io.countersign.coordinator.internal.support.With;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Where {@code HealthMonitor}, alone, writes the latest {@link Health} and requests read it, and
 * where requests write down for each other how long devices take.
 */
public final class HealthBoard {
  private volatile boolean serving;
  private volatile Health latest = Health.NOTHING;
  private volatile LatencyEstimator latencies = LatencyEstimator.UNKNOWN;
  private volatile Map<String, Instant> headsReported = Map.of();

  public Health latest() {
    return latest;
  }

  public void write(Health health) {
    latest = health;
  }

  public LatencyEstimator latencies() {
    return latencies;
  }

  /** A request saw how long devices took. */
  public void saw(List<LatencyEstimator.Sample> seen) {
    if (!seen.isEmpty()) {
      synchronized (this) {
        latencies = latencies.with(seen);
      }
    }
  }

  /** When each node last said where its log stands, by the {@code MonotonicClock}. */
  public Map<String, Instant> headsReported() {
    return headsReported;
  }

  /** Of {@code HealthMonitor} alone. */
  public void headReported(String node, Instant now) {
    headsReported = With.entry(headsReported, node, now);
  }

  /** Requests hang on it from now on. */
  public void serve() {
    serving = true;
  }

  /** Whether requests hang on it, or this coordinator stands by. */
  public boolean isServing() {
    return serving;
  }
}
