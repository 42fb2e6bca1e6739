package io.countersign.coordinator;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * Preferences for the order of requests and the choice of devices.
 *
 * @param priorities priority by key, 0 (the default) to 9 (served first)
 * @param voteDeadlines vote deadline by key, overriding the general one
 * @param near devices at this coordinator's site, which are preferred as signers
 */
public record Scheduling(
    Map<String, Integer> priorities, Map<String, Duration> voteDeadlines, Set<String> near) {
  /** No priorities and no preferred devices. */
  public static final Scheduling PLAIN = new Scheduling(Map.of(), Map.of(), Set.of());

  private static final int MOST = 9;

  /**
   * Validates and copies the arguments.
   *
   * @throws IllegalArgumentException if a priority is out of range or a deadline not positive
   */
  public Scheduling {
    priorities = Map.copyOf(priorities);
    voteDeadlines = Map.copyOf(voteDeadlines);
    near = Set.copyOf(near);
    priorities.forEach((key, priority) -> {
      if (priority < 0 || priority > MOST) {
        throw new IllegalArgumentException(
            "the priority of key " + key + " must be 0 to " + MOST + ", got " + priority);
      }
    });
    voteDeadlines.forEach((key, deadline) -> {
      if (deadline.isNegative() || deadline.isZero()) {
        throw new IllegalArgumentException("the vote deadline of key " + key + " is " + deadline);
      }
    });
  }
}
