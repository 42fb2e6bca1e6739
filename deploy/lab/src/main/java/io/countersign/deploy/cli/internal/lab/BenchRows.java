package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.bench.Row;
import java.util.List;
import java.util.Locale;

/** Formats benchmark results as a text table. */
final class BenchRows {
  private BenchRows() {}

  static List<String> lines(List<Row> rows) {
    return rows.stream()
        .map(
            row ->
                String.format(
                    Locale.ROOT,
                    "%-62s %8.2f %-3s target %.2f%s  %-11s (%s)",
                    row.name(),
                    row.ratio(),
                    row.unit(),
                    row.target(),
                    row.bound().equals(Row.LEAST) ? " or more" : "",
                    row.verdict(),
                    row.detail()))
        .toList();
  }
}
