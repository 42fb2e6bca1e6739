package io.countersign.deploy.review.internal.documents;

import io.countersign.protocol.internal.text.MarkedText;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads the output of {@code sha256sum}, with or without {@code --tag}. */
public final class ChecksumList {
  private static final List<Pattern> FORMS =
      List.of(
          Pattern.compile("(?<hash>\\p{XDigit}{64}) [ *]?(?<name>.+)"),
          Pattern.compile("SHA256 \\((?<name>.+)\\) = (?<hash>\\p{XDigit}{64})"));

  /**
   * A line that is not blank.
   *
   * @param number from 1
   * @param sha256 in lower case; empty if the line is in neither form
   * @param name the file's path, or else the whole line; not safe to display
   */
  public record Line(int number, String sha256, String name) {}

  private ChecksumList() {}

  /**
   * Returns the lines, or none if no line has a checksum. Only a line feed ends one, as for
   * sha256sum.
   */
  public static List<Line> lines(String text) {
    String[] rows = MarkedText.withoutMark(text).split("\r?\n", -1);
    List<Line> lines =
        IntStream.range(0, rows.length)
            .filter(i -> !rows[i].isBlank())
            .mapToObj(i -> line(i + 1, rows[i]))
            .toList();
    return lines.stream().allMatch(line -> line.sha256().isEmpty()) ? List.of() : lines;
  }

  private static Line line(int number, String row) {
    return FORMS.stream()
        .map(form -> form.matcher(row))
        .filter(Matcher::matches)
        .map(found ->
            new Line(number, found.group("hash").toLowerCase(Locale.ROOT), found.group("name")))
        .findFirst()
        .orElseGet(() -> new Line(number, "", row));
  }
}
