package io.countersign.service.internal.policy;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Suggests the word that the author of a policy meant. */
final class Spelling {
  private static final int MOST_LISTED = 12;

  /** Bounds the work for a file in which thousands of names are wrong. */
  private static final int MOST_COMPARED = 500;

  private Spelling() {}

  /** Returns the end of a sentence about an unknown word. */
  static String advice(String word, Collection<String> choices) {
    List<String> some = choices.stream().limit(MOST_COMPARED).toList();
    for (String choice : some) {
      if (isClose(word.toLowerCase(Locale.ROOT), choice.toLowerCase(Locale.ROOT))) {
        return ": did you mean '" + choice + "'?";
      }
    }
    return some.isEmpty() || some.size() > MOST_LISTED
        ? ": define it, or check its spelling"
        : ": use one of " + String.join(", ", some);
  }

  /** Returns true if the words differ in one short stretch, as after a slip of the finger. */
  private static boolean isClose(String a, String b) {
    int shorter = Math.min(a.length(), b.length());
    int same = 0;
    while (same < shorter && a.charAt(same) == b.charAt(same)) {
      same++;
    }
    for (int i = 1; same < shorter && a.charAt(a.length() - i) == b.charAt(b.length() - i); i++) {
      same++;
    }
    int different = Math.max(a.length(), b.length()) - same;
    return different <= 2 && different < same;
  }
}
