package io.countersign.service.internal.policy;

import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.internal.ProblemList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;

/** Collects the problems of a policy, so that its author sees them together and in order. */
final class Findings {
  private static final int MOST_SHOWN = 30;

  private record Finding(int line, String text) {}

  private final Set<Finding> found = new LinkedHashSet<>();

  void add(int line, String problem) {
    found.add(new Finding(line, "line " + line + ": " + problem));
  }

  /** Adds a problem of the file as a whole. */
  void add(String problem) {
    found.add(new Finding(0, problem));
  }

  void throwIfAny(String origin) {
    ProblemList problems = new ProblemList();
    found.stream()
        .sorted(Comparator.comparingInt(Finding::line))
        .limit(MOST_SHOWN)
        .forEach(finding -> problems.add(finding.text()));
    if (found.size() > MOST_SHOWN) {
      problems.add("and " + (found.size() - MOST_SHOWN) + " more");
    }
    ConfigException.throwIfAny(origin, problems);
  }
}
