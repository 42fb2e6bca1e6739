package io.countersign.deploy.cli.internal.change;

import io.countersign.deploy.review.internal.ConfigurationDiff;
import io.countersign.protocol.evidence.Configuration;
import java.util.ArrayList;
import java.util.List;

/** What an administrator reads before a change is requested. */
final class ChangeSummary {
  private ChangeSummary() {}

  /** Returns the difference. */
  static List<String> lines(Configuration before, Configuration after) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "Record %s of ring %s will:".formatted(after.record().sequence(), after.record().ring()));
    ConfigurationDiff.between(before, after).lines().forEach(line -> lines.add("  " + line));
    return lines;
  }
}
