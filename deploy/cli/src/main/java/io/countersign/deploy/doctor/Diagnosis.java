package io.countersign.deploy.doctor;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What was found of one thing, with what was found of its parts.
 *
 * @param subject what was looked at: a node's name, or a few words
 * @param verdict of it and its parts together
 * @param text one sentence: what is so, and if it is not good, what to do
 * @param parts in the order in which they were looked at
 */
public record Diagnosis(String subject, Verdict verdict, String text, List<Diagnosis> parts) {

  /** From best to worst. */
  public enum Verdict {
    GOOD,
    /** It works, and somebody should know. */
    NOTE,
    /** Something on another machine, or not to be reached from here. */
    AWAY,
    /** Something here that keeps a node or the ring from working. */
    WRONG
  }

  public Diagnosis {
    parts = List.copyOf(parts);
  }

  static Diagnosis of(String subject, Verdict verdict, String text) {
    return new Diagnosis(subject, verdict, text, List.of());
  }

  static Diagnosis good(String subject, String text) {
    return of(subject, Verdict.GOOD, text);
  }

  static Diagnosis wrong(String subject, String text) {
    return of(subject, Verdict.WRONG, text);
  }

  /** As good as the worst of its parts. */
  static Diagnosis group(String subject, List<Diagnosis> parts) {
    Verdict worst =
        parts.stream().map(Diagnosis::verdict).max(Comparator.naturalOrder()).orElse(Verdict.GOOD);
    return new Diagnosis(subject, worst, "", parts);
  }

  /** Itself, or whatever in it has no parts. */
  public Stream<Diagnosis> leaves() {
    return parts.isEmpty() ? Stream.of(this) : parts.stream().flatMap(Diagnosis::leaves);
  }
}
