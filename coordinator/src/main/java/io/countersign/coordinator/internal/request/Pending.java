package io.countersign.coordinator.internal.request;

import java.time.Duration;
import java.time.Instant;

/**
 * A reply that is awaited from a device.
 *
 * @param asked when the message was first sent
 * @param since when the wait for the deadline began; later than {@code asked} after queueing
 * @param due the deadline, after which the device is unresponsive
 * @param resendAt when to resend, in case a message was lost
 * @param busy true if the device replied that it is busy
 * @param slow true if it is unusually slow ({@link Hedging})
 */
record Pending(
    Instant asked, Instant since, Instant due, Instant resendAt, boolean busy, boolean slow) {
  /** The longest time in a device's queue that is excused, so that none can stall an attempt. */
  static final Duration LONGEST_QUEUE = Duration.ofSeconds(8);

  static Pending from(Instant now, Duration deadline) {
    return new Pending(now, now, now.plus(deadline), now.plus(deadline.dividedBy(2)), false, false);
  }

  /**
   * Schedules a resend to a busy device. The deadline stays, or the device could stall the attempt
   * indefinitely.
   */
  Pending later(Instant now, Duration pause) {
    return new Pending(asked, since, due, now.plus(pause), true, slow);
  }

  Pending delayedBy(Duration delay) {
    return new Pending(
        asked,
        since.plus(delay),
        due.plus(delay),
        busy && resendAt.isBefore(due) ? resendAt : resendAt.plus(delay),
        busy,
        slow);
  }

  /** Restarts the wait from the time at which the queue ahead of the message last moved. */
  Pending queuedUntil(Instant moved) {
    Instant latest = asked.plus(LONGEST_QUEUE);
    Instant start = moved.isBefore(latest) ? moved : latest;
    return start.isAfter(since) ? delayedBy(Duration.between(since, start)) : this;
  }

  Pending resent() {
    return new Pending(asked, since, due, due, busy, slow);
  }

  Pending tooSlow() {
    return new Pending(asked, since, due, resendAt, busy, true);
  }

  boolean isDue(Instant now) {
    return !now.isBefore(due);
  }

  boolean isToResend(Instant now) {
    return !now.isBefore(resendAt) && now.isBefore(due);
  }

  /** Returns the time of the next resend or of the deadline, whichever is first. */
  Instant next() {
    return resendAt.isBefore(due) ? resendAt : due;
  }
}
