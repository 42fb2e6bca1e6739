package io.countersign.coordinator.internal.health;

import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Thread-safe holder of the latest {@link Health}, which only {@code HealthMonitor} writes, and of
 * the device latencies, which all requests update.
 */
public final class HealthBoard {
  private volatile boolean serving;
  private volatile Health latest = Health.NOTHING;
  private volatile LatencyEstimator latencies = LatencyEstimator.UNKNOWN;
  private volatile Map<String, Instant> headsReported = Map.of();
  private volatile Map<String, DeviceProtocol.Sources> sources = Map.of();

  public Health latest() {
    return latest;
  }

  public void write(Health health) {
    latest = health;
  }

  public LatencyEstimator latencies() {
    return latencies;
  }

  /** Adds latency samples from one request. */
  public void saw(List<LatencyEstimator.Sample> seen) {
    if (!seen.isEmpty()) {
      synchronized (this) {
        latencies = latencies.with(seen);
      }
    }
  }

  /** Returns when each node last reported its log head, on the monotonic clock. */
  public Map<String, Instant> headsReported() {
    return headsReported;
  }

  /** Notes that a node reported its log head. Only {@code HealthMonitor} calls this. */
  public void headReported(String node, Instant now) {
    headsReported = With.entry(headsReported, node, now);
  }

  /** Returns each device's latest report of its heartbeat sources. */
  public Map<String, DeviceProtocol.Sources> sources() {
    return sources;
  }

  /** Stores such a report. Only {@code HealthMonitor} calls this. */
  public void sourcesReported(String device, DeviceProtocol.Sources report) {
    sources = With.entry(sources, device, report);
  }

  /** Marks this coordinator as the active one. */
  public void serve() {
    serving = true;
  }

  /** Returns true if this coordinator is active, false if it is a standby. */
  public boolean isServing() {
    return serving;
  }
}
