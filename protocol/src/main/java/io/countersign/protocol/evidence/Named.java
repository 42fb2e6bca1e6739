package io.countersign.protocol.evidence;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Finds entries by name. One signature takes hundreds of such look-ups, too many for streams. */
final class Named {
  private Named() {}

  /** Returns the first entry with this name. */
  static <T> Optional<T> find(List<T> entries, Function<T, String> nameOf, String name) {
    for (T entry : entries) {
      if (nameOf.apply(entry).equals(name)) {
        return Optional.of(entry);
      }
    }
    return Optional.empty();
  }
}
