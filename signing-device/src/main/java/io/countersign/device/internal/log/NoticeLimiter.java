package io.countersign.device.internal.log;

import io.countersign.device.DeviceLimits;
import io.countersign.device.internal.ledger.DeviceEvent;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps refusals from filling the disk (I8). Unauthenticated traffic has a separate budget, so that
 * junk cannot crowd out the entries about authenticated senders. Immutable.
 *
 * @param strangers the budget for unauthenticated traffic
 * @param senders the budget for authenticated senders
 */
public record NoticeLimiter(NoticeBudget strangers, NoticeBudget senders) {
  public static final NoticeLimiter NONE = new NoticeLimiter(NoticeBudget.NONE, NoticeBudget.NONE);

  /** The updated limiter, and the events to log now. */
  public record Noted(NoticeLimiter notices, List<DeviceEvent> records) {}

  /**
   * Admits or counts a notice.
   *
   * @param check the code under which it is counted if suppressed
   */
  public Noted note(DeviceEvent notice, String check, Instant now, DeviceLimits limits) {
    if (isUnauthenticated(notice)) {
      NoticeBudget.Spent spent = strangers.note(notice, check, now, limits);
      return new Noted(new NoticeLimiter(spent.budget(), senders), spent.records());
    }
    NoticeBudget.Spent spent = senders.note(notice, check, now, limits);
    return new Noted(new NoticeLimiter(strangers, spent.budget()), spent.records());
  }

  /** Starts a new minute if the current one has ended, and returns the summaries of the old one. */
  public Noted turn(Instant now) {
    NoticeBudget.Spent unauthenticated = strangers.turn(now);
    NoticeBudget.Spent authenticated = senders.turn(now);
    return new Noted(
        new NoticeLimiter(unauthenticated.budget(), authenticated.budget()),
        Stream.concat(unauthenticated.records().stream(), authenticated.records().stream())
            .toList());
  }

  /** Returns true for unauthenticated traffic, which includes replayed envelopes. */
  private static boolean isUnauthenticated(DeviceEvent notice) {
    return notice instanceof DeviceEvent.BadMessage bad
        && (bad.check().startsWith("envelope:") || bad.check().equals("front:full"));
  }
}
