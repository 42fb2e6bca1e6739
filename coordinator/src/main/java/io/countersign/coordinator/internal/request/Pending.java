package io.countersign.coordinator.internal.request;

import java.time.Duration;
import java.time.Instant;

/**
 * An answer that is waited for.
 *
 * @param asked when the question was sent first
 * @param due without an answer by then the device is unresponsive
 * @param resendAt when the question is sent once more, since a message may be lost
 * @param busy whether the device said that it is busy
 * @param slow whether it took much longer than it usually does ({@link Hedging})
 */
record Pending(Instant asked, Instant due, Instant resendAt, boolean busy, boolean slow) {
  static Pending from(Instant now, Duration deadline) {
    return new Pending(now, now.plus(deadline), now.plus(deadline.dividedBy(2)), false, false);
  }

  /**
   * The device answered that it is busy: it is asked again after a pause, and its deadline stays,
   * or it could hold the attempt up for as long as it likes.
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

  /** When something is to be done about it. */
  Instant next() {
    return resendAt.isBefore(due) ? resendAt : due;
  }
}
