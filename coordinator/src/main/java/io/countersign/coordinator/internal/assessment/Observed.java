package io.countersign.coordinator.internal.assessment;

import java.util.Optional;

/**
 * A fact that another process was asked for.
 *
 * @param value empty if it is unknown
 * @param why it is unknown
 */
public record Observed<T>(Optional<T> value, String why) {
  public static <T> Observed<T> of(T value) {
    return new Observed<>(Optional.of(value), "");
  }

  public static <T> Observed<T> unknown(String why) {
    return new Observed<>(Optional.empty(), why);
  }
}
