package io.countersign.service.internal.audit;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts calls by caller and operation since the node started. Thread-safe. */
public final class Usage {
  /** Beyond this many lines, new callers are counted together. */
  private static final int MAX_LINES = 10_000;

  private static final String OTHERS = "(others)";

  /**
   * The calls of one caller for one operation.
   *
   * @param failed those among the calls that were denied or failed
   * @param bytes the size of their inputs
   */
  public record Line(String caller, String op, long calls, long failed, long bytes) {
    private Line plus(Line more) {
      return new Line(caller, op, calls + more.calls, failed + more.failed, bytes + more.bytes);
    }
  }

  /** All lines, by caller and operation. */
  public record Report(String since, List<Line> lines) {}

  private record Key(String caller, String op) {}

  private final Instant since;
  private final Map<Key, Line> lines = new ConcurrentHashMap<>();

  Usage(Instant since) {
    this.since = since;
  }

  void count(String caller, String op, boolean succeeded, long bytes) {
    Key own = new Key(caller, op);
    Key key = lines.size() < MAX_LINES || lines.containsKey(own) ? own : new Key(OTHERS, op);
    lines.merge(key, new Line(key.caller(), op, 1, succeeded ? 0 : 1, bytes), Line::plus);
  }

  Report report() {
    return new Report(
        since.toString(),
        lines.values().stream()
            .sorted(Comparator.comparing(Line::caller).thenComparing(Line::op))
            .toList());
  }
}
