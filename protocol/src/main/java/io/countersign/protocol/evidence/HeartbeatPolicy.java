package io.countersign.protocol.evidence;

import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;

/**
 * The heartbeats that a device needs in order to stay armed: k of m sources.
 *
 * @param need k: sources that must have been heard within {@code disarmAfter}, 1 to m
 * @param sources names of the m sources, parties of the ring with role {@code heartbeat}
 * @param disarmAfter silence after which the device stops signing, 1 s to 1 day
 * @param eraseAfter silence while running after which it destroys its shares: longer than {@code
 *     disarmAfter} and at most 366 days, or {@link #NEVER}
 */
public record HeartbeatPolicy(
    int need, List<String> sources, Duration disarmAfter, Duration eraseAfter) {
  private static final Duration SHORTEST = Duration.ofSeconds(1);
  private static final Duration LONGEST_DISARM = Duration.ofDays(1);
  private static final Duration LONGEST_ERASE = Duration.ofDays(366);

  /**
   * The reserved {@code eraseAfter} value that disables erasing. It lies within the range that
   * every reader of a version 1 configuration record accepts.
   */
  public static final Duration NEVER = LONGEST_ERASE.minusMillis(1);

  /**
   * Validates the fields.
   *
   * @throws IllegalArgumentException naming the field that is out of bounds
   */
  public HeartbeatPolicy {
    sources = List.copyOf(sources);
    sources.forEach(source -> Name.require("heartbeat source", source));
    if (new HashSet<>(sources).size() != sources.size()) {
      throw new IllegalArgumentException("a heartbeat source is named twice: " + sources);
    }
    if (need < 1 || need > sources.size()) {
      throw new IllegalArgumentException(
          "need must be 1 to the number of sources, which is " + sources.size() + ", got " + need);
    }
    requireWithin("disarm-after", disarmAfter, SHORTEST, LONGEST_DISARM);
    requireWithin("erase-after", eraseAfter, SHORTEST, LONGEST_ERASE);
    if (eraseAfter.compareTo(disarmAfter) <= 0) {
      throw new IllegalArgumentException(
          "erase-after (%s) must be longer than disarm-after (%s)"
              .formatted(Durations.text(eraseAfter), Durations.text(disarmAfter)));
    }
  }

  /** Returns true if silence can make the device destroy its shares. */
  public boolean erases() {
    return !eraseAfter.equals(NEVER);
  }

  private static void requireWithin(String what, Duration got, Duration least, Duration most) {
    if (got.compareTo(least) < 0 || got.compareTo(most) > 0) {
      throw new IllegalArgumentException(
          "%s must be %s to %s, got %s"
              .formatted(what, Durations.text(least), Durations.text(most), Durations.text(got)));
    }
  }
}
