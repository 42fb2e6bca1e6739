package io.countersign.coordinator.internal.support;

import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * A clock that never jumps: its start instant plus elapsed monotonic time. All deadlines and pauses
 * use it, so that setting the system clock neither stalls an attempt nor makes a device look lost.
 * The wall clock is used only for validity and timestamps.
 */
public final class MonotonicClock implements InstantSource {
  private final Instant start;
  private final LongSupplier nanos;
  private final long first;

  /**
   * Starts the clock.
   *
   * @param nanos such as {@link System#nanoTime()}
   */
  public MonotonicClock(Instant start, LongSupplier nanos) {
    this.start = start;
    this.nanos = nanos;
    this.first = nanos.getAsLong();
  }

  @Override
  public Instant instant() {
    return start.plusNanos(nanos.getAsLong() - first);
  }
}
