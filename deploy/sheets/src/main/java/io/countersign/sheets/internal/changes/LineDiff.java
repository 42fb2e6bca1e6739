package io.countersign.sheets.internal.changes;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** The difference between two texts, by lines. It is always complete, but not always shortest. */
final class LineDiff {
  private static final int CONTEXT = 3;

  /** Bounds time and memory. Beyond it, the lines between the common start and end are replaced. */
  private static final long MOST_PAIRS = 4_000_000;

  /**
   * @param sign {@code +}, {@code -}, or a space for a line of both texts
   * @param number its number in the new text, or in the old one if it was removed
   */
  record Line(char sign, int number, String text) {}

  private LineDiff() {}

  /** Returns the changed lines with a few around them, in runs of adjacent lines. */
  static List<List<Line>> hunks(List<String> before, List<String> after) {
    List<Line> all = lines(before, after);
    BitSet shown = new BitSet();
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).sign() != ' ') {
        shown.set(Math.max(0, i - CONTEXT), Math.min(all.size(), i + CONTEXT + 1));
      }
    }
    List<List<Line>> hunks = new ArrayList<>();
    for (int i = shown.nextSetBit(0); i >= 0; i = shown.nextSetBit(shown.nextClearBit(i))) {
      hunks.add(all.subList(i, shown.nextClearBit(i)));
    }
    return hunks;
  }

  static List<Line> lines(List<String> before, List<String> after) {
    int shorter = Math.min(before.size(), after.size());
    int start = 0;
    while (start < shorter && before.get(start).equals(after.get(start))) {
      start++;
    }
    int oldEnd = before.size();
    int newEnd = after.size();
    while (oldEnd > start
        && newEnd > start
        && before.get(oldEnd - 1).equals(after.get(newEnd - 1))) {
      oldEnd--;
      newEnd--;
    }
    boolean compared = (long) (oldEnd - start) * (newEnd - start) <= MOST_PAIRS;
    int[][] common =
        compared
            ? commonLengths(before.subList(start, oldEnd), after.subList(start, newEnd))
            : new int[0][];
    List<Line> lines = new ArrayList<>();
    int i = 0;
    int j = 0;
    while (i < oldEnd || j < after.size()) {
      boolean both = i < oldEnd && j < newEnd;
      if (j < start
          || (i >= oldEnd && j >= newEnd)
          || (both && compared && before.get(i).equals(after.get(j)))) {
        i++;
        lines.add(new Line(' ', j + 1, after.get(j++)));
      } else if (both
          ? !compared || common[i + 1 - start][j - start] >= common[i - start][j + 1 - start]
          : i < oldEnd) {
        lines.add(new Line('-', i + 1, before.get(i++)));
      } else {
        lines.add(new Line('+', j + 1, after.get(j++)));
      }
    }
    return lines;
  }

  /** Returns the length of the longest common subsequence for each pair of tails. */
  private static int[][] commonLengths(List<String> a, List<String> b) {
    int[][] lengths = new int[a.size() + 1][b.size() + 1];
    for (int i = a.size() - 1; i >= 0; i--) {
      for (int j = b.size() - 1; j >= 0; j--) {
        lengths[i][j] =
            a.get(i).equals(b.get(j))
                ? lengths[i + 1][j + 1] + 1
                : Math.max(lengths[i + 1][j], lengths[i][j + 1]);
      }
    }
    return lengths;
  }
}
