package io.countersign.sheets.internal;

import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.internal.text.Plural;
import java.util.List;

/** Names keys in a sentence, so that the admin key is recognizable. */
public final class KeyNames {
  private KeyNames() {}

  public static String of(String key) {
    return (key.equals(RingRecord.SWA) ? "the admin key " : "key ") + key;
  }

  /** Returns a phrase such as {@code keys main, ca and the admin key swa}. */
  public static String of(List<String> keys) {
    if (keys.size() == 1) {
      return of(keys.get(0));
    }
    List<String> others = keys.stream().filter(key -> !key.equals(RingRecord.SWA)).toList();
    return Plural.form(others.size(), "key ", "keys ")
        + String.join(", ", others)
        + (others.size() < keys.size() ? " and " + of(RingRecord.SWA) : "");
  }
}
