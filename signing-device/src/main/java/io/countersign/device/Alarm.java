package io.countersign.device;

import java.time.Duration;

/**
 * An alert for operators: a threat rule fired, or the device was erased or cannot write its audit
 * log.
 *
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
    String action) {}
