package io.countersign.device;

import java.util.Locale;

/** The severity of a threat event. */
public enum Severity {
  /** Occurs in normal operation too, and matters only when frequent. */
  NOTICE,
  /** Needs an operator's attention. */
  WARNING,
  /** The device does not sign, or soon will not. */
  CRITICAL;

  /** Returns the lower-case name used in logs, alarms and metrics. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
