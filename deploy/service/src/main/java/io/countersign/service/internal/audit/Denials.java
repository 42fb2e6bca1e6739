package io.countersign.service.internal.audit;

import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Bounds the entries for denied and malformed calls of authenticated callers. In each period a
 * caller's first ones get an entry, and the rest are counted. Thread-safe.
 */
final class Denials {
  static final int PER_CALLER = 100;

  /** These calls return nothing but their refusal. A failed decryption is never left out. */
  private static final Set<String> OUTCOMES =
      Set.of("denied", "bad-request", "too-large", Audit.OVER_QUOTA);

  private final Map<String, Integer> written = new HashMap<>();
  private final Map<String, Map<String, Long>> omitted = new TreeMap<>();

  /** Returns true if the call was counted, and is to get no entry of its own. */
  boolean omits(String caller, String op, String outcome, boolean overQuota) {
    if (!OUTCOMES.contains(outcome)) {
      return false;
    }
    synchronized (this) {
      if (!overQuota && written.getOrDefault(caller, 0) < PER_CALLER) {
        written.merge(caller, 1, Integer::sum);
        return false;
      }
      omitted
          .computeIfAbsent(caller, _ -> new TreeMap<>())
          .merge(op + ":" + outcome, 1L, Long::sum);
      return true;
    }
  }

  /** Ends a period. Returns an entry for each caller with omitted calls. */
  synchronized List<LogEntry> sumUp() {
    List<LogEntry> entries =
        omitted.entrySet().stream().map(one -> entry(one.getKey(), one.getValue())).toList();
    omitted.clear();
    written.clear();
    return entries;
  }

  private static LogEntry entry(String caller, Map<String, Long> calls) {
    List<String> counts =
        calls.entrySet().stream().limit(LogLimits.LIST_ITEMS).map(Object::toString).toList();
    return LogEntry.of("calls-omitted", Map.of("caller", caller, "counts", counts));
  }
}
