package io.countersign.device.internal.log;

import io.countersign.device.DeviceLimits;
import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.ledger.DeviceEvent.Omitted;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A rate limit on notices in the audit log, per minute and per day. The excess is counted by check
 * code and logged as one summary when the minute ends. Immutable.
 *
 * @param since start of the current minute
 * @param written notices logged in that minute
 * @param omitted number of suppressed notices per check code
 * @param day start of the current 24-hour window
 * @param writtenInDay notices logged in that window
 */
public record NoticeBudget(
    Instant since, int written, Map<String, Long> omitted, Instant day, int writtenInDay) {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration DAY = Duration.ofDays(1);

  public static final NoticeBudget NONE =
      new NoticeBudget(Instant.EPOCH, 0, Map.of(), Instant.EPOCH, 0);

  public NoticeBudget {
    omitted = Map.copyOf(omitted);
  }

  /** The updated budget, and the events to log now. */
  public record Spent(NoticeBudget budget, List<DeviceEvent> records) {}

  /**
   * Admits or counts a notice.
   *
   * @param check the code under which it is counted if suppressed
   */
  public Spent note(DeviceEvent notice, String check, Instant now, DeviceLimits limits) {
    Spent turned = turn(now);
    NoticeBudget current = turned.budget;
    if (current.written >= limits.noticesPerMinute()
        || current.writtenInDay >= limits.noticesPerDay()) {
      Map<String, Long> counts = new HashMap<>(current.omitted);
      counts.merge(check, 1L, Long::sum);
      return new Spent(
          new NoticeBudget(
              current.since, current.written, counts, current.day, current.writtenInDay),
          turned.records);
    }
    List<DeviceEvent> records = new ArrayList<>(turned.records);
    records.add(notice);
    return new Spent(
        new NoticeBudget(
            current.since,
            current.written + 1,
            current.omitted,
            current.day,
            current.writtenInDay + 1),
        records);
  }

  /** Starts a new minute if the current one has ended, and returns the summary of the old one. */
  public Spent turn(Instant now) {
    if (within(since, MINUTE, now)) {
      return new Spent(this, List.of());
    }
    boolean sameDay = within(day, DAY, now);
    return new Spent(
        new NoticeBudget(now, 0, Map.of(), sameDay ? day : now, sameDay ? writtenInDay : 0),
        omitted.isEmpty() ? List.of() : List.of(new Omitted(omitted)));
  }

  private static boolean within(Instant start, Duration span, Instant now) {
    return !now.isBefore(start) && now.isBefore(start.plus(span));
  }
}
