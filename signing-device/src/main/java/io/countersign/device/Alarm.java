package io.countersign.device;

import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;

/**
 * An alert for operators: a threat rule fired, or the device was erased or cannot write its audit log.
 * @param device name of the device
 * @param event the event that caused the alarm
 * @param severity severity of the event and of the action taken
 * @param count number of events that fired the rule
 * @param within time window in which they occurred
 * @param action the device's response: {@code alarm}, {@code disarm}, {@code erase} or {@code halt}
 */
public record Alarm(
    String device,
    ThreatEvent event,
    Severity severity,
    int count,
    Duration within,
    String action) {

  /**
   * Creates the alarm for a threat rule that fired.
   */
  static Alarm of(String device, ThreatRule rule) {
    Severity severity =
        switch (rule.action()) {
          case RECORD, ALARM -> rule.event().severity();
          case DISARM, ERASE -> Severity.CRITICAL;
        };
    return new Alarm(
        device, rule.event(), severity, rule.count(), rule.within(), rule.action().label());
  }

  /**
   * Creates a critical alarm for a single event, independent of any rule.
   */
  static Alarm of(String device, ThreatEvent event, String action) {
    return new Alarm(device, event, Severity.CRITICAL, 1, Duration.ZERO, action);
  }

  /**
   * Formats the alarm as one line for the operator log.
   */
  String text() {
    return within.isZero()
        ? "%s: %s: %s (%s)".formatted(device, event.label(), action, severity.label())
        : "%s: %s came %d times within %s: %s (%s)"
            .formatted(
                device, event.label(), count, Durations.text(within), action, severity.label());
  }
}
