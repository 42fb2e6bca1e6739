package io.countersign.device;

import io.countersign.device.internal.guard.Ticker;
import java.io.Closeable;
import java.time.Duration;

/** The periodic timer that drives a guard. */
@FunctionalInterface
public interface Ticks {
  /** A timer with a dedicated thread per guard. */
  Ticks OWN_THREAD = Ticker::start;

  /**
   * Starts the timer.
   *
   * @param tick a short task, run at once and then after each interval
   * @return a handle that stops the timer, from any thread
   */
  Closeable start(Runnable tick, Duration every);
}
