package io.countersign.device;

/** A receiver of alarms in addition to the logs. */
@FunctionalInterface
public interface AlarmSink {
  /** A sink that discards all alarms. */
  AlarmSink NONE = alarm -> {};

  /** Delivers the alarm, asynchronously if necessary. Must not block or throw. */
  void raise(Alarm alarm);
}
