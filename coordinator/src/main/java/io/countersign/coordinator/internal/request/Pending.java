package io.countersign.coordinator.internal.request;

import java.time.Duration;
import java.time.Instant;

/**
 * A reply that is awaited from a device.
 *
 * @param asked when the message was first sent
 * @param due the deadline, after which the device is unresponsive
 * @param resendAt when to resend, in case a message was lost
 * @param busy true if the device replied that it is busy
 * @param slow true if it is unusually slow ({@link Hedging})
 */
record Pending(Instant asked, Instant due, Instant resendAt, boolean busy, boolean slow) {
  static Pending from(Instant now, Duration deadline) {
    return new Pending(now, now.plus(deadline), now.plus(deadline.dividedBy(2)), false, false);
  }

  /**
   * Schedules a resend to a busy device. The deadline stays, or the device could stall the attempt
   * indefinitely.
   */
  Pending later(Instant now, Duration pause) {
    return new Pending(asked, due, now.plus(pause), true, slow);
  }

  Pending resent() {
    return new Pending(asked, due, due, busy, slow);
  }

  Pending tooSlow() {
    return new Pending(asked, due, resendAt, busy, true);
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
