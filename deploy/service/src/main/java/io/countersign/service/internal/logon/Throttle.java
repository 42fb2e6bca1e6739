package io.countersign.service.internal.logon;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Slows password guessing. A name at one address, an address, and a name each have a budget of
 * failures that refills steadily. The budget of a name is too large for one address to use up, so
 * one client cannot lock another out. Thread-safe.
 */
final class Throttle {
  private static final int ENTRIES_MAX = 30_000;

  private record Budget(String key, int failures, Duration refill) {}

  /** The time at which each budget is full again, least recently used first. */
  private final Map<String, Instant> full = new LinkedHashMap<>(16, 0.75f, true);

  /** Returns how long the client must wait before it may try this name, or zero. */
  synchronized Duration delay(InetAddress address, String name, Instant now) {
    Duration longest = Duration.ZERO;
    for (Budget budget : budgets(address, name)) {
      Duration wait =
          Duration.between(now, full.getOrDefault(budget.key(), now))
              .minus(budget.refill().multipliedBy(budget.failures() - 1L));
      longest = wait.compareTo(longest) > 0 ? wait : longest;
    }
    return longest;
  }

  synchronized void failed(InetAddress address, String name, Instant now) {
    for (Budget budget : budgets(address, name)) {
      Instant from = full.getOrDefault(budget.key(), now);
      full.put(budget.key(), (from.isAfter(now) ? from : now).plus(budget.refill()));
    }
    while (full.size() > ENTRIES_MAX) {
      full.remove(full.keySet().iterator().next());
    }
  }

  private static List<Budget> budgets(InetAddress address, String name) {
    // One IPv6 host commonly has a whole /64.
    byte[] bytes = address.getAddress();
    String network = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 8));
    return List.of(
        new Budget(network + " " + name, 5, Duration.ofMinutes(1)),
        new Budget(network + " ", 30, Duration.ofSeconds(2)),
        new Budget(" " + name, 50, Duration.ofSeconds(10)));
  }
}
