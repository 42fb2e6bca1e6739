package io.countersign.coordinator.internal.entity;

import io.countersign.coordinator.internal.health.LatencyEstimator.Kind;
import io.countersign.coordinator.internal.health.LatencyEstimator.Sample;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits the number of signing attempts that may run at once: a congestion window that follows
 * queueing delay. That delay is a reply's time beyond the shortest of its kind, so distance does
 * not count. Requests beyond the window wait at the coordinator, where no deadline runs.
 * Thread-safe.
 */
public final class AttemptWindow {
  /**
   * The queueing delay above which the window shrinks. Nodes need some queue to batch their syncs.
   */
  static final Duration TARGET = Duration.ofMillis(750);

  static final int LEAST = 4;

  /** Nodes that have just started are many times slower than later. */
  static final int FIRST = 8;

  /** The change for each attempt, so that a full round of slow attempts halves the window. */
  private static final double STEP = 0.5;

  private final int most;
  private final Map<Kind, Duration> shortest = new HashMap<>();

  /** The number of consecutive delayed replies of each kind. */
  private final Map<Kind, Long> delayedInARow = new HashMap<>();

  private double size;

  /** Each round doubles the window until the first congestion. */
  private double growth = 1;

  public AttemptWindow(int most) {
    this.most = most;
    this.size = FIRST;
  }

  public synchronized long size() {
    return Math.min(most, (long) size);
  }

  /**
   * Adjusts the window to an attempt that has ended. One device's silence or jitter does not shrink
   * it, or that device could throttle the others. A delay at only one of several devices counts
   * once it has lasted for more than a round, as a queue does.
   *
   * @param replies the devices' replies in that attempt
   * @param wanted true if requests wait for a slot. A window that is not full has proved nothing
   */
  synchronized void ended(List<Sample> replies, Duration took, boolean wanted) {
    boolean congested = replies.isEmpty() && took.compareTo(TARGET) > 0;
    Set<String> answered = new HashSet<>();
    Set<String> delayed = new HashSet<>();
    for (Sample reply : replies) {
      Duration base =
          shortest.merge(reply.kind(), reply.took(), (a, b) -> a.compareTo(b) < 0 ? a : b);
      answered.add(reply.kind().device());
      if (reply.took().minus(base).compareTo(TARGET) > 0) {
        delayed.add(reply.kind().device());
        congested |= delayedInARow.merge(reply.kind(), 1L, Long::sum) > Math.max(FIRST, size());
      } else {
        delayedInARow.remove(reply.kind());
      }
    }
    congested |= delayed.size() > 1 || (delayed.size() == 1 && answered.size() == 1);
    if (congested) {
      if (size <= LEAST) {
        shortest.clear(); // So few attempts are no queue: the path itself has become slower.
      }
      size = Math.max(LEAST, size - STEP);
      growth = STEP;
    } else if (wanted && !replies.isEmpty() && delayed.isEmpty()) {
      size = Math.min(most, size + growth);
    }
  }
}
