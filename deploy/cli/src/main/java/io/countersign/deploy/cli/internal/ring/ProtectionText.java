package io.countersign.deploy.cli.internal.ring;

import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.protections.Protection;
import io.countersign.assessment.internal.protections.Protections;
import io.countersign.deploy.cli.internal.terminal.FindingText;
import io.countersign.protocol.internal.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Formats the output of {@code ring protections}: which optional safeguards, such as HSMs and
 * backups, a ring has, and the risk and the steps for each that it lacks.
 */
final class ProtectionText {
  private ProtectionText() {}

  /**
   * Returns the line with which other commands refer to {@code ring protections}, if the ring lacks
   * any.
   */
  static Optional<String> pointer(List<String> lacking) {
    return lacking.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "protection %d more can be added: see countersign ring protections"
                .formatted(lacking.size()));
  }

  static List<String> lines(Protections all) {
    List<String> lines = new ArrayList<>();
    lines.add("ring %s, record %d: %s".formatted(all.ring(), all.record(), verdict(all)));
    for (Protection protection : all.protections()) {
      lines.add("%-11s %s".formatted(stateLabel(protection.state()), protection.title()));
      detail(lines, "without it", Wording.list(protection.lacking()));
      detail(lines, "not known", Wording.list(protection.unknown()));
      detail(lines, "risk", protection.risk());
      detail(lines, "note", protection.text());
      lines.addAll(FindingText.steps(protection.steps()));
    }
    return lines;
  }

  private static String verdict(Protections all) {
    int lacking = all.lacking().size();
    if (lacking > 0) {
      return "it can get %d more %s. Take the steps from top to bottom, and fill in the words in capitals."
          .formatted(lacking, Plural.form(lacking, "protection", "protections"));
    }
    return all.protections().stream()
            .anyMatch(protection -> protection.state() == Protection.State.UNKNOWN)
        ? "it is not known whether it has all the protections that it can get."
        : "it has all the protections that it can get.";
  }

  private static void detail(List<String> lines, String label, String text) {
    if (!text.isEmpty()) {
      lines.add("  " + label + ": " + text);
    }
  }

  private static String stateLabel(Protection.State state) {
    return switch (state) {
      case HAS -> "has";
      case LACKS -> "LACKS";
      case UNKNOWN -> "unknown";
      case UNAVAILABLE -> "cannot get";
      case NOT_APPLICABLE -> "not needed";
      case CHOICE -> "your choice";
    };
  }
}
