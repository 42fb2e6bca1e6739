package io.countersign.device.internal.guard;

import io.countersign.protocol.guard.Beat;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts consecutive heartbeats that expect other software than the device runs. During a rolling
 * upgrade a source names several builds in turn, and some heartbeats are lost, so only a long run
 * of mismatches is a threat. Not thread-safe.
 */
public final class SoftwareMismatches {
  /** Number of consecutive mismatches that cannot be explained by an upgrade. */
  public static final int ENOUGH = 8;

  /** Mismatches per source since its last accepted heartbeat. */
  private final Map<String, Integer> others = new HashMap<>();

  private String source = "";

  /** Selects the source of the heartbeat that is about to be checked. */
  public void select(Beat beat) {
    source = beat.source();
  }

  /** Resets the selected source's count after an accepted heartbeat. */
  public void agreed() {
    others.remove(source);
  }

  /** Counts a mismatch, and returns true if the selected source has reached {@link #ENOUGH}. */
  public boolean countMismatch() {
    return others.merge(source, 1, Integer::sum) >= ENOUGH;
  }
}
