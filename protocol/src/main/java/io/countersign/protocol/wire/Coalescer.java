package io.countersign.protocol.wire;

import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A rate limiter for logging refusals, so that bad input cannot fill the disk (I8). It allows
 * {@link #BURST} entries per kind and check in each {@link #WINDOW}, and logs only a count of the
 * rest. Not thread-safe.
 */
public final class Coalescer {
  public static final Duration WINDOW = Duration.ofSeconds(60);
  public static final int BURST = 8;

  /**
   * Maximum number of kind and check pairs tracked at once. Further ones share one counter per
   * kind.
   */
  static final int WINDOWS_MAX = 1024;

  private static final int DETAIL_CHARS = 512;
  private static final String CHECK = "check";

  private final Clock clock;
  private final Map<String, Window> windows = new LinkedHashMap<>();

  private static final class Window {
    final String kind;
    final Map<String, Object> alike;
    final long ends;
    int recorded;
    long suppressed;

    Window(String kind, Map<String, Object> alike, long ends) {
      this.kind = kind;
      this.alike = alike;
      this.ends = ends;
    }
  }

  public Coalescer(Clock clock) {
    this.clock = clock;
  }

  /**
   * Returns the entry to log, or empty if the rate limit is reached.
   *
   * @param alike entry fields, including {@code check}; entries with equal values share one limit
   */
  public Optional<LogEntry> note(
      String kind, Map<String, Object> alike, @Nullable Octets request, String detail) {
    Window window = window(kind, alike);
    if (window.recorded >= BURST) {
      window.suppressed++;
      return Optional.empty();
    }
    window.recorded++;
    Map<String, Object> body = new HashMap<>(alike);
    body.put("detail", cut(detail));
    return Optional.of(
        request != null && request.length() == 32
            ? LogEntry.of(kind, request.hex(), body)
            : LogEntry.of(kind, body));
  }

  private Window window(String kind, Map<String, Object> alike) {
    String key = kind + " " + alike;
    boolean full = windows.size() >= WINDOWS_MAX && !windows.containsKey(key);
    Map<String, Object> counted = full ? Map.of(CHECK, "others") : alike;
    return windows.computeIfAbsent(
        full ? kind : key, k -> new Window(kind, counted, clock.millis() + WINDOW.toMillis()));
  }

  /** Closes expired windows and returns a count entry for each one that suppressed something. */
  public List<LogEntry> flush() {
    List<LogEntry> counts = new ArrayList<>();
    windows
        .values()
        .removeIf(window -> {
          boolean over = clock.millis() >= window.ends;
          if (over && window.suppressed > 0) {
            Map<String, Object> body = new HashMap<>(window.alike);
            body.put("notRecorded", window.suppressed);
            counts.add(LogEntry.of(window.kind, body));
          }
          return over;
        });
    return counts;
  }

  private static String cut(String detail) {
    return detail.length() > DETAIL_CHARS ? detail.substring(0, DETAIL_CHARS) : detail;
  }
}
