package io.countersign.deploy.cli.internal.ring;

import io.countersign.coordinator.internal.assessment.Finding;
import io.countersign.coordinator.internal.assessment.Step;
import java.util.ArrayList;
import java.util.List;

/** Formats findings with their cures, the same for every command. */
public final class FindingText {
  private FindingText() {}

  /** A cure of several steps gets a line for each, so that they can be pasted. */
  public static List<String> lines(Finding finding) {
    String head = "%s: %s: ".formatted(word(finding.state()), finding.subject());
    if (finding.cure().size() <= 1) {
      return List.of(head + finding.sentence());
    }
    List<String> lines = new ArrayList<>(List.of(head + finding.text()));
    String condition = "";
    for (Step step : finding.cure()) {
      if (!step.condition().equals(condition)) {
        condition = step.condition();
        lines.add(condition.isEmpty() ? "  then:" : "  if " + condition + ":");
      }
      String remark = step.remark();
      lines.add("    " + step.line() + (remark.isEmpty() ? "" : "   #" + remark));
    }
    return lines;
  }

  private static String word(Finding.State state) {
    return switch (state) {
      case ADVICE -> "advice";
      case UNKNOWN -> "unknown";
      case NEEDS_STEP -> "NEEDS A STEP";
      case LOST -> "LOST";
    };
  }
}
