package io.countersign.deploy.cli.internal.terminal;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.CurePlan;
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
    lines.addAll(steps(finding.cure()));
    return List.copyOf(lines);
  }

  /** Returns the findings, and then the plan if a fault's cure must be ordered among others. */
  public static List<String> withPlan(List<Finding> findings) {
    List<String> lines = new ArrayList<>();
    findings.forEach(one -> lines.addAll(lines(one)));
    if (findings.stream().filter(one -> !one.cure().isEmpty()).count() > 1
        && findings.stream().anyMatch(one -> one.state().isFault())) {
      lines.add(
          0,
          "There are several findings: follow the PLAN below them, which puts their steps in a safe order.");
      lines.add(
          "PLAN: take these steps in place of those above, in this order; if one fails, stop and ask again");
      lines.addAll(steps(CurePlan.of(findings)));
    }
    return lines;
  }

  public static List<String> steps(List<Step> steps) {
    List<String> lines = new ArrayList<>();
    String condition = "";
    for (Step step : steps) {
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
