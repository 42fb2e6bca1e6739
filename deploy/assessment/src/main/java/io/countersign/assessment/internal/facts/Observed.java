package io.countersign.assessment.internal.facts;

import java.util.Optional;

/**
 * A fact that another process was asked for, and that may be unknown because it did not answer.
 *
 * @param value empty if it is unknown, unless an earlier one was kept
 * @param why the reason why the last inquiry failed; empty if it did not
 */
public record Observed<T>(Optional<T> value, String why) {
  public static <T> Observed<T> of(T value) {
    return new Observed<>(Optional.of(value), "");
  }

  /** Returns true if the last inquiry failed. */
  public boolean failed() {
    return value.isEmpty() || !why.isEmpty();
  }

  /** Keeps an earlier value if this has none. */
  Observed<T> or(Observed<T> earlier) {
    return new Observed<>(value.or(earlier::value), why);
  }

  public static <T> Observed<T> unknown(String why) {
    return new Observed<>(Optional.empty(), why);
  }
}
