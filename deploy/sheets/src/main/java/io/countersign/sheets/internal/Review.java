package io.countersign.sheets.internal;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a document says, worked out from its bytes alone. All text is safe to display.
 *
 * @param kind {@code record}, {@code key-revision}, {@code consent}, {@code ca-chain}, {@code
 *     text}, {@code binary}, {@code unseen}, {@code signing-input}, or the purpose of a typed
 *     content, such as {@code x509}
 * @param title what the document is, in one line that holds no free text of the document
 * @param changes the changes to the ring, if it makes any
 * @param body its fields or text
 * @param items the same, not folded, for a front end that lays them out itself
 * @param cut true if a full review shows more
 * @param headline present if the content says more than its request does
 */
public record Review(
    String kind,
    String title,
    List<Change> changes,
    List<String> body,
    @JsonIgnore List<Item> items,
    boolean cut,
    List<String> warnings,
    @JsonIgnore Optional<Headline> headline) {
  /**
   * A part of the body.
   *
   * @param type {@code field}, {@code note} for a sentence about the document, or {@code text} for
   *     lines of it
   * @param label empty except for a field
   * @param detail true for a hash or the like, which comes last and may be folded away
   */
  public record Item(String type, String label, String text, boolean detail) {
    public Item(String type, String label, String text) {
      this(type, label, text, false);
    }
  }

  /** Begins every line that holds text of the document. None of the sheet's own lines does. */
  private static final String MARGIN = "  | ";

  /** Indents the rest of a folded change further than any change or detail begins. */
  private static final String CONTINUED = " ".repeat(8);

  private static final Pattern ASKS_FOR_COPY =
      Pattern.compile(": (check your own copy with --document FILE|compare its digest)$");

  /** Stands for a document that this machine cannot show. */
  public static Review unseen(String why) {
    return new Review(
        "unseen", why, List.of(), List.of(), List.of(), false, List.of(), Optional.empty());
  }

  /** Returns a copy whose title ends with something that this machine has checked. */
  public Review noting(String fact) {
    return new Review(kind, title + "; " + fact, changes, body, items, cut, warnings, headline);
  }

  /** Returns a copy that no longer asks for a comparison. */
  public Review compared() {
    return new Review(
        kind,
        ASKS_FOR_COPY.matcher(title).replaceFirst(""),
        changes,
        body,
        items,
        cut,
        warnings.stream().filter(ASKS_FOR_COPY.asPredicate().negate()).toList(),
        headline);
  }

  public Review warning(List<String> more) {
    return new Review(
        kind,
        title,
        changes,
        body,
        items,
        cut,
        Stream.concat(warnings.stream(), more.stream()).toList(),
        headline);
  }

  /** Returns a warning in rows that a terminal need not fold. */
  public static List<String> warningRows(String warning) {
    return rows("WARNING   " + warning);
  }

  /** Folds a labelled line of safe text, with further rows indented past the label. */
  public static List<String> rows(String line) {
    return Page.rows(line, " ".repeat(10));
  }

  /** Returns the review as lines of text, without the warnings. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>(List.of("content   " + title));
    changes.stream()
        .flatMap(change -> change.lines().stream())
        .flatMap(line -> Page.rows(line, CONTINUED).stream())
        .forEach(row -> lines.add(MARGIN + row));
    body.forEach(line -> lines.add(MARGIN + line));
    if (cut) {
      lines.add("cut       not everything is shown above: add --full to see it all");
    }
    return lines;
  }
}
