package io.countersign.protocol.evidence.internal.form;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Seen;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * The rules for a requester's note and an approver's comment. Each is one short line that cannot
 * control a terminal, reorder the text around it, or pad itself so that it wraps like another line.
 */
public final class Remarks {
  /** The maximum length. It keeps every signed object within its own limit. */
  public static final int MAX_CHARS = 256;

  /** White space, and the Hangul fillers and the Braille pattern that look like it. */
  private static final Pattern BLANKS =
      Pattern.compile("[\\s\\p{Z}\\u115f\\u1160\\u3164\\uffa0\\u2800]+");

  /** Invisible marks between two spaces, or a stack of marks that reaches into other lines. */
  private static final Pattern STRAY_MARKS =
      Pattern.compile(" [\\p{M}\\p{Cf}]++ |[\\p{M}\\p{Cf}]{9}");

  private Remarks() {}

  /** Trims typed text, and replaces each run of white space or line breaks with one space. */
  public static String normalize(String text) {
    return BLANKS.matcher(text).replaceAll(" ").strip();
  }

  /**
   * Returns typed text as it is signed; empty for none.
   *
   * @param what {@code note} or {@code comment}
   * @throws IllegalArgumentException if it is too long or has a forbidden character
   */
  public static String typed(String what, String text) {
    String line = normalize(text);
    Optional<String> defect = defect(line);
    if (defect.isPresent()) {
      throw new IllegalArgumentException("the " + what + " " + defect.get());
    }
    return line;
  }

  /**
   * Checks the note or comment of a signed object, whose latest version alone has one.
   *
   * @throws EvidenceException with the given check name
   */
  public static void require(String check, String what, String text, int version, int latest) {
    int expected = text.isEmpty() ? latest - 1 : latest;
    if (version != expected) {
      throw new EvidenceException(
          check,
          "version %d, but %s a %s it must be %d"
              .formatted(version, text.isEmpty() ? "without" : "with", what, expected));
    }
    requireText(check, what, text);
  }

  /**
   * Checks the comment and the {@link Seen} label of an approval or a delegate's statement. The
   * latest version always has the label, and the one before it always has a comment.
   */
  public static void requireStated(
      String check, String comment, String seen, int version, int latest) {
    if (seen.isEmpty() == (version == latest)) {
      throw new EvidenceException(
          check,
          "version %d, but version %d and no other has the field seen".formatted(version, latest));
    }
    if (seen.isEmpty()) {
      require(check, "comment", comment, version, latest - 1);
    } else {
      var _ = Seen.of(seen);
      requireText(check, "comment", comment);
    }
  }

  /** Checks a line of text in a signed object. */
  public static void requireText(String check, String what, String text) {
    Optional<String> defect = defect(text);
    if (defect.isPresent()) {
      throw new EvidenceException(check, "the " + what + " " + defect.get());
    }
  }

  private static Optional<String> defect(String text) {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    // JSON escapes a surrogate pair in 12 bytes, and needs at most 3 for any other character.
    int length = text.codePoints().map(point -> Character.isBmpCodePoint(point) ? 1 : 4).sum();
    if (length > MAX_CHARS) {
      return Optional.of(
          "has %d characters%s: shorten it to %d"
              .formatted(
                  length, length > text.length() ? ", counting an emoji as four" : "", MAX_CHARS));
    }
    OptionalInt control = text.codePoints().filter(Name::isControl).findFirst();
    if (control.isPresent()) {
      return Optional.of(
          "has the control character U+%04X: remove it".formatted(control.getAsInt()));
    }
    if (STRAY_MARKS.matcher(text).find()) {
      return Optional.of("has stray combining marks or joiners: remove them");
    }
    return text.equals(normalize(text))
        ? Optional.empty()
        : Optional.of("may have no white space but single spaces between words");
  }

  /** Puts a checked text in quotation marks that it cannot close. */
  public static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
