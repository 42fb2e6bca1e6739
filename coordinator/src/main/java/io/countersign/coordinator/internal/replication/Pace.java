package io.countersign.coordinator.internal.replication;

import java.io.InterruptedIOException;

/** Is told of each read of a check, and may slow the check down or end it. */
@FunctionalInterface
interface Pace {
  /** Lets a check run at full speed. */
  Pace NONE = bytes -> {};

  /**
   * @throws InterruptedIOException if the coordinator is stopping
   */
  void afterReading(long bytes) throws InterruptedIOException;
}
