package io.countersign.device;

import io.countersign.device.internal.log.EventWriter;
import io.countersign.device.internal.log.LoggedHolds;
import io.countersign.protocol.log.LogEntry;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * A rule that triggers a guard's response when an event occurs too often.
 *
 * @param event the event to count
 * @param count number of occurrences that fire the rule, 1 to {@link #MOST_COUNT}
 * @param within time window in which they are counted
 * @param action the response; each action includes the milder ones
 * @param hold for {@link Action#DISARM}, the time for which the device stays disarmed, even across
 *     restarts
 */
public record ThreatRule(
    ThreatEvent event, int count, Duration within, Action action, Duration hold) {

  /** Upper bound of {@link #count}. */
  public static final int MOST_COUNT = 100_000;

  /** The default rules, which only raise alarms. */
  public static final List<ThreatRule> DEFAULT =
      List.of(
          alarm(ThreatEvent.LOCKED_OUT, 1),
          alarm(ThreatEvent.WRONG_SOFTWARE, 1),
          alarm(ThreatEvent.MISSING_BEATS, 1),
          alarm(ThreatEvent.SWITCHED_OFF, 1),
          alarm(ThreatEvent.LOG_UNWRITABLE, 1),
          alarm(ThreatEvent.WRONG_SIGNATURE, 10),
          alarm(ThreatEvent.FORGED_BEAT, 100),
          alarm(ThreatEvent.BAD_MESSAGE, 100));

  /** The rule for a long absence on a node that has none of its own. */
  static final ThreatRule LONG_ABSENCE = alarm(ThreatEvent.LONG_ABSENCE, 1);

  /** The response to a rule that fires. */
  public enum Action {
    /** Writes an audit log entry. */
    RECORD,
    /** Also raises an {@link Alarm}. */
    ALARM,
    /** Also disarms the device for a time, regardless of heartbeats. */
    DISARM,
    /** Destroys the device's shares. */
    ERASE;

    /** Returns the name used in node.conf and in the log. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Validates the rule.
   *
   * @throws IllegalArgumentException naming what is out of range
   */
  public ThreatRule {
    if (count < 1 || count > MOST_COUNT) {
      throw new IllegalArgumentException("count must be 1 to " + MOST_COUNT + ", got " + count);
    }
    if (within.isNegative() || within.isZero()) {
      throw new IllegalArgumentException("within must be positive");
    }
    if (action == Action.DISARM && (hold.isNegative() || hold.isZero())) {
      throw new IllegalArgumentException("hold must be positive");
    }
  }

  /** Returns this rule, with an alarm in place of erasing. */
  ThreatRule withoutErasing() {
    return action == Action.ERASE ? new ThreatRule(event, count, within, Action.ALARM, hold) : this;
  }

  /** Returns the log entry to write when the rule fires. */
  LogEntry entry() {
    Map<String, Object> body = new TreeMap<>();
    body.put("event", event.label());
    body.put("severity", event.severity().label());
    body.put("count", count);
    body.put("withinMillis", within.toMillis());
    body.put("action", action.label());
    if (action == Action.DISARM) {
      body.put(LoggedHolds.HOLD_MILLIS, hold.toMillis());
    }
    return LogEntry.of(EventWriter.THREAT, body);
  }

  private static ThreatRule alarm(ThreatEvent event, int count) {
    return new ThreatRule(event, count, Duration.ofMinutes(1), Action.ALARM, Duration.ZERO);
  }
}
