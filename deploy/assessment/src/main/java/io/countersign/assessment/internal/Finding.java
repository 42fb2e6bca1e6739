package io.countersign.assessment.internal;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One cause of trouble, however many symptoms it has. What works has no finding.
 *
 * @param cause the code of a {@link FindingCause}. It is text, because a node of a later release
 *     may send a code that this release lacks
 * @param subject what the user owns, such as {@code key release} or {@code device amber}
 * @param text what is so, as a phrase that can follow the subject and a colon
 * @param cure steps that can succeed in this state, in order. For a loss, they clear up after it
 */
public record Finding(String cause, String subject, State state, String text, List<Step> cure) {
  /** How bad it is, from best to worst. */
  public enum State {
    /** It works, and a step would keep it so. */
    ADVICE,
    /** A fact is out of reach, so it may or may not work. */
    UNKNOWN,
    /** Something does not work until the cure is carried out. */
    NEEDS_STEP,
    /** No sequence of steps brings it back. */
    LOST;

    @JsonValue
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns true if something is known not to work. */
    public boolean isFault() {
      return this == NEEDS_STEP || this == LOST;
    }
  }

  /** Replaces control characters, because a text may quote another node. */
  public Finding {
    subject = printable(subject);
    text = printable(text);
    cure = List.copyOf(cure);
  }

  public Finding(FindingCause cause, String subject, State state, String text, List<Step> cure) {
    this(cause.code(), subject, state, text, cure);
  }

  public static Finding of(
      FindingCause cause, String subject, State state, String text, Step... cure) {
    return new Finding(cause, subject, state, text, List.of(cure));
  }

  public boolean has(FindingCause wanted) {
    return cause.equals(wanted.code());
  }

  /** Returns the cause, or empty if only another release knows its code. */
  public Optional<FindingCause> knownCause() {
    return FindingCause.ofCode(cause);
  }

  public Finding withCure(List<Step> steps) {
    return new Finding(cause, subject, state, text, steps);
  }

  /** Returns the text and the cure in one line. */
  public String sentence() {
    return cure.isEmpty()
        ? text
        : cure.stream().map(Step::phrase).collect(Collectors.joining("; then ", text + ": ", ""));
  }

  public static String printable(String text) {
    return text.replaceAll("\\p{C}", "?");
  }
}
