package io.countersign.service.internal.audit;

import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogLimits;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps unauthenticated callers from filling the disk. In each period the first few refusals get an
 * entry, and the rest are counted. One address cannot use up the entries of the others.
 */
final class RefusalLimiter {
  static final int PER_ADDRESS = 10;
  static final int IN_ALL = 100;

  private final Map<InetAddress, Integer> written = new HashMap<>();
  private final Map<String, Long> omitted = new TreeMap<>();
  private int total;

  synchronized Optional<LogEntry> note(InetAddress address, String op, String code) {
    if (total >= IN_ALL || written.getOrDefault(address, 0) >= PER_ADDRESS) {
      omitted.merge(op + ":" + code, 1L, Long::sum);
      return Optional.empty();
    }
    total++;
    written.merge(address, 1, Integer::sum);
    return Optional.of(
        LogEntry.of(
            "call-refused",
            Map.of("address", address.getHostAddress(), "op", op, "outcome", code)));
  }

  /** Ends a period. Returns the entry that counts the omitted refusals, if there were any. */
  synchronized Optional<LogEntry> sumUp() {
    List<String> counts =
        omitted.entrySet().stream().limit(LogLimits.LIST_ITEMS).map(Object::toString).toList();
    omitted.clear();
    written.clear();
    total = 0;
    return counts.isEmpty()
        ? Optional.empty()
        : Optional.of(LogEntry.of("notices-omitted", Map.of("counts", counts)));
  }
}
