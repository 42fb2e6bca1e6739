package io.countersign.sheets.internal;

import io.countersign.protocol.evidence.Seen;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Describes in words how approvers say that they examined the content. */
public final class SeenText {
  private SeenText() {}

  /** Returns a line for each statement that somebody made, with their names, strongest first. */
  public static List<String> lines(Map<String, Seen> byName) {
    List<String> lines = new ArrayList<>();
    for (Seen seen : List.of(Seen.MATCHED, Seen.SHOWN, Seen.NOTHING)) {
      List<String> names =
          byName.keySet().stream().filter(name -> byName.get(name) == seen).sorted().toList();
      if (!names.isEmpty()) {
        lines.add(words(seen) + ": " + String.join(", ", names));
      }
    }
    return lines;
  }

  private static String words(Seen seen) {
    return switch (seen) {
      case MATCHED -> "compared with their own copy";
      case SHOWN -> "was shown the content";
      case NOTHING -> "compared nothing";
    };
  }
}
