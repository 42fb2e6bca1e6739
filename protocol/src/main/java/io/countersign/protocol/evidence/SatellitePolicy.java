package io.countersign.protocol.evidence;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;

/**
 * The satellite answers that a device needs in order to stay armed: k of m satellites.
 *
 * @param need k: satellites that must have answered {@code on}, 1 to m
 * @param satellites names of the m satellites, parties of the ring with that role
 * @param within how long an answer stays valid, measured from sending the question, 1 s to 1 day
 * @param period the polling interval per satellite: at least 100 ms, and from a hundredth to half
 *     of {@code within}
 * @param eraseWhenOff true if the device destroys its shares when k satellites answer {@code off}
 */
public record SatellitePolicy(
    int need, List<String> satellites, Duration within, Duration period, boolean eraseWhenOff) {
  private static final Duration SHORTEST = Duration.ofSeconds(1);
  private static final Duration LONGEST = Duration.ofDays(1);
  private static final Duration QUICKEST = Duration.ofMillis(100);

  /**
   * Validates the fields.
   *
   * @throws IllegalArgumentException naming the field that is out of bounds
   */
  public SatellitePolicy {
    satellites = List.copyOf(satellites);
    satellites.forEach(name -> Name.require("satellite", name));
    if (new HashSet<>(satellites).size() != satellites.size()) {
      throw new IllegalArgumentException("a satellite is named twice: " + satellites);
    }
    if (need < 1 || need > satellites.size()) {
      throw new IllegalArgumentException(
          "need must be 1 to the number of satellites, which is "
              + satellites.size()
              + ", got "
              + need);
    }
    if (within.compareTo(SHORTEST) < 0 || within.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "within must be " + SHORTEST + " to " + LONGEST + ", got " + within);
    }
    if (period.compareTo(QUICKEST) < 0
        || period.multipliedBy(100).compareTo(within) < 0
        || period.multipliedBy(2).compareTo(within) > 0) {
      throw new IllegalArgumentException(
          "period must be "
              + QUICKEST
              + " and a hundredth to half of within, which is "
              + within
              + ", got "
              + period);
    }
  }
}
