package io.countersign.admin.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.sheets.internal.changes.ConfigurationDiff;
import io.countersign.sheets.internal.changes.Loss;
import io.countersign.sheets.internal.changes.SoleSigners;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** The summary that an administrator reads before a change is requested. */
final class ChangeSummary {
  private ChangeSummary() {}

  /** Returns what gets worse, the difference, and how few could then sign if that changes. */
  static List<String> lines(
      List<Loss> losses,
      Configuration before,
      Configuration after,
      UnaryOperator<ConfigurationDiff> shortened) {
    List<String> lines = new ArrayList<>(losses.stream().map(Loss::text).toList());
    lines.add(
        "Record %s of ring %s will:".formatted(after.record().sequence(), after.record().ring()));
    shortened
        .apply(ConfigurationDiff.between(before, after))
        .lines()
        .forEach(line -> lines.add("  " + line));
    lines.addAll(SoleSigners.lines(before, after));
    return lines;
  }
}
