package io.countersign.coordinator;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * Which requests and devices come first (issue 5, scheduling).
 *
 * @param priorities of keys, 0 to 9, the higher the sooner; a key that is not named has 0
 * @param voteDeadlines of keys that have another than the rest: a signer that has not voted by then
 *     is unresponsive
 * @param near devices at this coordinator's place, which sign rather than others
 */
public record Scheduling(
    Map<String, Integer> priorities, Map<String, Duration> voteDeadlines, Set<String> near) {
  /** Everything alike. */
  public static final Scheduling PLAIN = new Scheduling(Map.of(), Map.of(), Set.of());

  private static final int MOST = 9;

  /**
   * @throws IllegalArgumentException if a priority is out of range or a deadline not positive
   */
  public Scheduling {
    priorities = Map.copyOf(priorities);
    voteDeadlines = Map.copyOf(voteDeadlines);
    near = Set.copyOf(near);
    priorities.forEach(
        (key, priority) -> {
          if (priority < 0 || priority > MOST) {
            throw new IllegalArgumentException(
                "the priority of key " + key + " must be 0 to " + MOST + ", got " + priority);
          }
        });
    voteDeadlines.forEach(
        (key, deadline) -> {
          if (deadline.isNegative() || deadline.isZero()) {
            throw new IllegalArgumentException(
                "the vote deadline of key " + key + " is " + deadline);
          }
        });
  }
}
