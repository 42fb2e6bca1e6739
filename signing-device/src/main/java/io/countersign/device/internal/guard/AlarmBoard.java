package io.countersign.device.internal.guard;

import io.countersign.device.Alarm;
import io.countersign.device.AlarmSink;
import io.countersign.device.Severity;
import io.countersign.device.ThreatEvent;
import io.countersign.device.ThreatRule;
import io.countersign.protocol.time.internal.Durations;
import io.countersign.protocol.wire.DeviceProtocol.AlarmCount;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises alarms: counts them for status and metrics, passes them to the {@link AlarmSink} and
 * writes them to the operator log. Thread-safe.
 */
public final class AlarmBoard {
  private static final Logger LOG = LoggerFactory.getLogger(AlarmBoard.class);

  private final AlarmSink sink;
  private final Map<ThreatEvent, AtomicLong> counts = new EnumMap<>(ThreatEvent.class);

  public AlarmBoard(AlarmSink sink) {
    this.sink = sink;
    for (ThreatEvent event : ThreatEvent.values()) {
      counts.put(event, new AtomicLong());
    }
  }

  private void raise(Alarm alarm) {
    AtomicLong count = counts.get(alarm.event());
    if (count != null) {
      count.incrementAndGet();
    }
    sink.raise(alarm);
    LOG.error("ALARM: {}", text(alarm));
  }

  /** Raises the alarm for a threat rule that fired. */
  public void raise(String device, ThreatRule rule) {
    Severity severity =
        switch (rule.action()) {
          case RECORD, ALARM -> rule.event().severity();
          case DISARM, ERASE -> Severity.CRITICAL;
        };
    raise(
        new Alarm(
            device, rule.event(), severity, rule.count(), rule.within(), rule.action().label()));
  }

  /** Raises a critical alarm for a single event, independent of any rule. */
  public void raise(String device, ThreatEvent event, String action) {
    raise(new Alarm(device, event, Severity.CRITICAL, 1, Duration.ZERO, action));
  }

  /** Formats the alarm as one line for the operator log. */
  private static String text(Alarm alarm) {
    return alarm.within().isZero()
        ? "%s: %s: %s (%s)"
            .formatted(
                alarm.device(), alarm.event().label(), alarm.action(), alarm.severity().label())
        : "%s: %s came %d times within %s: %s (%s)"
            .formatted(
                alarm.device(),
                alarm.event().label(),
                alarm.count(),
                Durations.text(alarm.within()),
                alarm.action(),
                alarm.severity().label());
  }

  /** Returns the number of alarms per event since this process started. */
  public List<AlarmCount> counts() {
    return counts.entrySet().stream()
        .filter(entry -> entry.getValue().get() > 0)
        .map(entry ->
            new AlarmCount(
                entry.getKey().label(), entry.getKey().severity().label(), entry.getValue().get()))
        .toList();
  }
}
