package io.countersign.admin.internal.index;

import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Orders versions as rpm does. */
final class RpmVersions {
  private static final Pattern FULL =
      Pattern.compile("(?s)(?:(?<epoch>\\d*+):)?(?<version>.*?)(?:-(?<release>[^-]*+))?");

  /** Any other character only separates segments. */
  private static final Pattern SEGMENT = Pattern.compile("[0-9]+|[A-Za-z]+|[~^]");

  private static final Comparator<String> BY_VALUE =
      Comparator.comparing(
          digits -> digits.replaceFirst("^0+", ""),
          Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));

  /** The kinds of segment in a version string, in ascending order. */
  private enum Segment {
    TILDE,
    END,
    CARET,
    LETTERS,
    DIGITS;

    static Segment at(List<String> segments, int place) {
      if (place == segments.size()) {
        return END;
      }
      char first = segments.get(place).charAt(0);
      return switch (first) {
        case '~' -> TILDE;
        case '^' -> CARET;
        default -> first <= '9' ? DIGITS : LETTERS;
      };
    }
  }

  private RpmVersions() {}

  /** Orders two of {@code [EPOCH:]VERSION[-RELEASE]}. */
  static int compare(String one, String other) {
    List<String> ones = parts(one);
    List<String> others = parts(other);
    int order = 0;
    for (int i = 0; order == 0 && i < ones.size(); i++) {
      order = comparePart(ones.get(i), others.get(i));
    }
    return order;
  }

  private static List<String> parts(String full) {
    Matcher found = FULL.matcher(full);
    if (!found.matches()) {
      throw new IllegalStateException("the pattern matches any text");
    }
    String epoch = found.group("epoch");
    String release = found.group("release");
    return List.of(
        epoch == null ? "0" : "0" + epoch, found.group("version"), release == null ? "" : release);
  }

  /** Orders two versions or two releases, as {@code rpmvercmp} does. */
  static int comparePart(String one, String other) {
    List<String> ones = SEGMENT.matcher(one).results().map(MatchResult::group).toList();
    List<String> others = SEGMENT.matcher(other).results().map(MatchResult::group).toList();
    for (int i = 0; ; i++) {
      Segment kind = Segment.at(ones, i);
      int order = kind.compareTo(Segment.at(others, i));
      if (order != 0 || kind == Segment.END) {
        return order;
      }
      order =
          kind == Segment.DIGITS
              ? BY_VALUE.compare(ones.get(i), others.get(i))
              : ones.get(i).compareTo(others.get(i));
      if (order != 0) {
        return order;
      }
    }
  }
}
