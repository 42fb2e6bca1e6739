package io.countersign.admin.internal.approving;

import io.countersign.admin.internal.index.ChecksumLine;
import io.countersign.protocol.internal.text.MarkedText;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Numbers the lines of {@code sha256sum}'s output for a sheet. */
final class ChecksumList {
  /**
   * A line that is not blank.
   *
   * @param number from 1
   * @param sha256 in lower case; empty if the line has no such hash and name
   * @param name the file's path, or else the whole line; not safe to display
   */
  record Line(int number, String sha256, String name) {}

  private ChecksumList() {}

  /**
   * Returns the lines, or none if no line has a checksum. Only a line feed ends one, as for
   * sha256sum.
   */
  static List<Line> lines(String text) {
    String[] rows = MarkedText.withoutMark(text).split("\r?\n", -1);
    List<Line> lines =
        IntStream.range(0, rows.length)
            .filter(i -> !rows[i].isBlank())
            .mapToObj(i -> line(i + 1, rows[i]))
            .toList();
    return lines.stream().allMatch(line -> line.sha256().isEmpty()) ? List.of() : lines;
  }

  private static Line line(int number, String row) {
    return ChecksumLine.parse(row)
        .filter(line -> !line.name().isEmpty() && line.function().equals(Optional.of("SHA-256")))
        .map(line -> new Line(number, line.hex(), line.name()))
        .orElseGet(() -> new Line(number, "", row));
  }
}
