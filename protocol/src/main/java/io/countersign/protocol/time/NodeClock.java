package io.countersign.protocol.time;

import java.time.Clock;
import java.time.Duration;

/**
 * A wall clock with its own monotonic counter, so that a simulator can control both. Any other
 * {@link Clock} is paired with {@link System#nanoTime()}.
 */
public abstract class NodeClock extends Clock {

  /** As {@link System#nanoTime()}. */
  public abstract long nanoTime();

  /** The monotonic counter that belongs to a wall clock, in nanoseconds. */
  public static long nanosOf(Clock clock) {
    return clock instanceof NodeClock node ? node.nanoTime() : System.nanoTime();
  }

  /**
   * Returns that counter as a duration since an arbitrary point, meaningful only within this
   * process.
   */
  public static Duration monotonic(Clock clock) {
    return Duration.ofNanos(nanosOf(clock));
  }
}
