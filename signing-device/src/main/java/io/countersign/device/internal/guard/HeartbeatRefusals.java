package io.countersign.device.internal.guard;

import io.countersign.device.internal.refusal.Printable;
import io.countersign.protocol.guard.BeatRefused;
import io.countersign.protocol.log.LogEntry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Counts rejected heartbeats and summarizes them in at most one log entry per minute. Not
 * thread-safe.
 */
public final class HeartbeatRefusals {
  private static final Duration EVERY = Duration.ofMinutes(1);

  private final Map<String, Long> counts = new TreeMap<>();
  private final Map<String, String> last = new HashMap<>();
  private Duration next = Duration.ZERO;

  public void add(BeatRefused refused) {
    counts.merge(refused.check(), 1L, Long::sum);
    last.put(refused.check(), Printable.of(String.valueOf(refused.getMessage())));
  }

  /**
   * Returns the summary entry if there were rejections and a minute has passed since the last one.
   */
  public Optional<LogEntry> due(Duration now) {
    if (counts.isEmpty() || now.compareTo(next) < 0) {
      return Optional.empty();
    }
    next = now.plus(EVERY);
    List<String> counted =
        counts.entrySet().stream().map(e -> e.getKey() + "=" + e.getValue()).toList();
    List<String> details = last.values().stream().sorted().toList();
    counts.clear();
    last.clear();
    return Optional.of(
        LogEntry.of("node-beats-refused", Map.of("counts", counted, "details", details)));
  }
}
