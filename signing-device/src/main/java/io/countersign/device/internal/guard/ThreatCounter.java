package io.countersign.device.internal.guard;

import io.countersign.device.ThreatEvent;
import io.countersign.device.ThreatRule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Counts threat events in sliding windows and reports the rules that fire. A rule that fired pauses
 * for its {@link ThreatRule#within} and then starts again from zero, so that a flood cannot fill
 * the log or crowd out other entries (I8). It keeps at most {@link ThreatRule#count} timestamps per
 * rule, from the boot clock. Not thread-safe.
 */
public final class ThreatCounter {
  private final List<Counted> rules = new ArrayList<>();

  private static final class Counted {
    private final ThreatRule rule;
    private final Deque<Duration> times = new ArrayDeque<>();
    private Duration pausedUntil = Duration.ZERO;

    private Counted(ThreatRule rule) {
      this.rule = rule;
    }

    private boolean isMet(Duration now) {
      if (now.compareTo(pausedUntil) < 0) {
        return false;
      }
      times.addLast(now);
      while (times.getFirst().compareTo(now.minus(rule.within())) <= 0) {
        times.removeFirst();
      }
      if (times.size() >= rule.count()) {
        times.clear();
        pausedUntil = now.plus(rule.within());
        return true;
      }
      return false;
    }
  }

  public ThreatCounter(List<ThreatRule> rules) {
    rules.forEach(rule -> this.rules.add(new Counted(rule)));
  }

  /** Counts an event, and returns the rules that it fires. */
  public List<ThreatRule> seen(ThreatEvent event, Duration now) {
    return rules.stream()
        .filter(counted -> counted.rule.event() == event && counted.isMet(now))
        .map(counted -> counted.rule)
        .toList();
  }
}
