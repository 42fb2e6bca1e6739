package io.countersign.deploy.doctor;

import java.util.List;
import java.util.stream.Stream;

/**
 * The result of one check, with the results of its sub-checks.
 *
 * @param subject the thing checked: a node's name, or a few words
 * @param verdict the worst of its own and its parts' verdicts
 * @param text one sentence with the finding and, for a problem, the next step
 * @param parts the sub-checks, in the order in which they ran
 */
public record Diagnosis(String subject, Verdict verdict, String text, List<Diagnosis> parts) {

  /** Severity, from best to worst. */
  public enum Verdict {
    GOOD,
    /** Working, but worth the operator's attention. */
    NOTE,
    /** A problem on another machine, or something unreachable from here. */
    AWAY,
    /** A local problem that keeps a node or the ring from working. */
    WRONG
  }

  public Diagnosis {
    parts = List.copyOf(parts);
  }

  /** Returns the leaves of this tree, or this diagnosis if it has no parts. */
  public Stream<Diagnosis> leaves() {
    return parts.isEmpty() ? Stream.of(this) : parts.stream().flatMap(Diagnosis::leaves);
  }
}
