package io.countersign.sheets.internal;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import java.util.stream.Stream;

/**
 * One change to a configuration, or the same change to several entries. All text is safe to
 * display.
 *
 * @param action {@code add}, {@code change}, {@code revoke}, {@code delete}, {@code remove}, or
 *     {@code consequence} for what follows from the other changes
 * @param kind the kind of entry, such as {@code approver} or {@code key}
 * @param names the entries concerned
 * @param text the change in one line
 * @param details further lines
 * @param field the label of the one field that it edits, or empty
 */
public record Change(
    String action,
    String kind,
    List<String> names,
    String text,
    List<String> details,
    @JsonIgnore String field) {
  public Change(String action, String kind, List<String> names, String text, List<String> details) {
    this(action, kind, names, text, details, "");
  }

  public Change {
    names = names.stream().map(SafeText::line).toList();
    text = SafeText.line(text);
    details = details.stream().map(SafeText::line).toList();
  }

  /** Returns the text, then the details indented. */
  public List<String> lines() {
    return Stream.concat(Stream.of(text), details.stream().map(line -> "    " + line)).toList();
  }
}
