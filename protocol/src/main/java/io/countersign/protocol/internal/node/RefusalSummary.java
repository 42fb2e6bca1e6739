package io.countersign.protocol.internal.node;

import io.countersign.protocol.log.LogEntry;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reduces refusals to at most one log entry a minute, which holds each check's count and latest
 * detail. Not thread-safe.
 */
public final class RefusalSummary {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final String kind;
  private final Comparator<Map.Entry<String, String>> detailOrder;
  private final Map<String, Long> counts = new TreeMap<>();
  private final Map<String, String> details = new TreeMap<>();
  private @Nullable Duration lastWritten;

  /**
   * Creates a summary that yields log entries of the given kind.
   *
   * @param detailOrder sorts the pairs of check and detail for the entry's {@code details} list
   */
  public RefusalSummary(String kind, Comparator<Map.Entry<String, String>> detailOrder) {
    this.kind = kind;
    this.detailOrder = detailOrder;
  }

  /**
   * Counts a refusal.
   *
   * @param check one of this program's check codes, never a sender's text, so that there are few
   * @param detail printable text of bounded length
   */
  public void add(String check, String detail) {
    counts.merge(check, 1L, Long::sum);
    details.put(check, detail);
  }

  /** Returns the entry to write, if anything was refused and the last entry is a minute old. */
  public Optional<LogEntry> due(Duration monotonicNow) {
    boolean tooSoon =
        lastWritten != null && monotonicNow.minus(lastWritten).compareTo(INTERVAL) < 0;
    if (counts.isEmpty() || tooSoon) {
      return Optional.empty();
    }
    lastWritten = monotonicNow;
    List<String> counted =
        counts.entrySet().stream().map(e -> e.getKey() + "=" + e.getValue()).toList();
    List<String> latest =
        details.entrySet().stream().sorted(detailOrder).map(Map.Entry::getValue).toList();
    counts.clear();
    details.clear();
    return Optional.of(LogEntry.of(kind, Map.of("counts", counted, "details", latest)));
  }
}
