package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.bench.Row;
import java.util.List;
import java.util.Locale;

/** Formats benchmark results as a text table. */
final class BenchRows {
  private BenchRows() {}

  static List<String> lines(List<Row> rows) {
    return rows.stream().map(BenchRows::line).toList();
  }

  static String line(Row row) {
    String target =
        row.verdict().isEmpty()
            ? ""
            : String.format(
                Locale.ROOT,
                "target %.2f%s",
                row.target(),
                row.bound().equals(Row.LEAST) ? " or more" : "");
    return String.format(
        Locale.ROOT,
        "%-62s %8.2f %-3s %-11s  %-11s (%s)",
        row.name(),
        row.ratio(),
        row.unit(),
        target,
        row.verdict(),
        row.detail());
  }
}
