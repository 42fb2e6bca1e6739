package io.countersign.device;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps refusals from filling the disk (I8). Unauthenticated traffic has a separate budget, so that junk cannot crowd out the entries about authenticated senders. Immutable.
 * @param strangers the budget for unauthenticated traffic
 * @param senders the budget for authenticated senders
 */
record Notices(NoticeBudget strangers, NoticeBudget senders) {
  static final Notices NONE = new Notices(NoticeBudget.NONE, NoticeBudget.NONE);

  /**
   * The updated limiter, and the events to log now.
   */
  record Noted(Notices notices, List<DeviceRecord> records) {}

  /**
   * Admits or counts a notice.
   * @param check the code under which it is counted if suppressed
   */
  Noted note(DeviceRecord notice, String check, Instant now, DeviceLimits limits) {
    if (isAnybodys(notice)) {
      NoticeBudget.Spent spent = strangers.note(notice, check, now, limits);
      return new Noted(new Notices(spent.budget(), senders), spent.records());
    }
    NoticeBudget.Spent spent = senders.note(notice, check, now, limits);
    return new Noted(new Notices(strangers, spent.budget()), spent.records());
  }

  /**
   * Starts a new minute if the current one has ended, and returns the summaries of the old one.
   */
  Noted turn(Instant now) {
    NoticeBudget.Spent anybodys = strangers.turn(now);
    NoticeBudget.Spent theirs = senders.turn(now);
    return new Noted(
        new Notices(anybodys.budget(), theirs.budget()),
        Stream.concat(anybodys.records().stream(), theirs.records().stream()).toList());
  }

  /**
   * Returns true for unauthenticated traffic, which includes replayed envelopes.
   */
  private static boolean isAnybodys(DeviceRecord notice) {
    return notice instanceof DeviceRecord.BadMessage bad
        && (bad.check().startsWith("envelope:") || bad.check().equals("front:full"));
  }
}
