package io.countersign.coordinator.internal.assessment;

import io.countersign.protocol.evidence.Ring;
import java.util.Collection;
import java.util.stream.Collectors;

/** Lists of names that stay short in a large ring. */
public final class Wording {
  private static final int SHOWN = 5;

  private Wording() {}

  /** Returns {@code key a} or {@code keys a, b}. */
  static String of(String noun, Collection<String> names) {
    return noun + (names.size() == 1 ? " " : "s ") + list(names);
  }

  static String keys(Collection<Ring.KeySet> keys) {
    return of("key", keys.stream().map(Ring.KeySet::name).toList());
  }

  public static String list(Collection<String> names) {
    String first = names.stream().limit(SHOWN).collect(Collectors.joining(", "));
    return names.size() > SHOWN ? first + " and " + (names.size() - SHOWN) + " more" : first;
  }
}
