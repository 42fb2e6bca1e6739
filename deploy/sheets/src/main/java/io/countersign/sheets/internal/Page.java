package io.countersign.sheets.internal;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Collects the lines of a {@link Review} and keeps them safe and bounded. It folds long lines
 * itself, because a line that the terminal folds would continue outside the margin.
 */
public final class Page {
  private static final int COLUMNS = 76;
  private static final int MOST_ITEMS = 20;
  private static final int MOST_CHARS = 400;
  private static final int MOST_TEXT_LINES = 40;
  private static final int MOST_LINES = 200;

  /** No character below this code point takes two columns. */
  private static final int FIRST_WIDE = 0x1100;

  private static final Pattern AFTER_SPACE = Pattern.compile("(?<= )");

  private final boolean full;
  private final List<String> body = new ArrayList<>();
  private final List<Review.Item> items = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final List<Runnable> details = new ArrayList<>();
  private Optional<Headline> headline = Optional.empty();
  private String lead = "";
  private boolean cut;

  public Page(boolean full) {
    this.full = full;
  }

  public boolean isFull() {
    return full;
  }

  /** Sets the words with which any headline begins. */
  public void leadWith(String words) {
    lead = words;
  }

  public void headline(String kind, String sentence) {
    headline = Optional.of(new Headline(kind, lead + sentence));
  }

  public void markCut() {
    cut = true;
  }

  /** Adds a field that few decisions depend on. It goes after all others. */
  public void detail(String label, Object value) {
    details.add(() -> field(label, value, true));
  }

  public void field(String label, Object value) {
    field(label, value, false);
  }

  private void field(String label, Object value, boolean detail) {
    String text = label + ": " + value;
    cut |= !full && text.codePointCount(0, text.length()) > MOST_CHARS;
    int most = full ? Integer.MAX_VALUE : MOST_CHARS;
    if (full || body.size() < MOST_LINES) {
      items.add(
          new Review.Item(
              "field", SafeText.line(label, most), SafeText.line(value.toString(), most), detail));
    }
    fold(SafeText.line(text, most), "    ", MOST_LINES);
  }

  /** Adds one field for each value, or for the first few. */
  public void list(String label, List<String> values) {
    int shown = full ? values.size() : Math.min(values.size(), MOST_ITEMS);
    values.subList(0, shown).forEach(value -> field(label, value));
    if (shown < values.size()) {
      cut = true;
      field(label, "... and " + (values.size() - shown) + " more");
    }
  }

  public void text(String text) {
    int most = body.size() + MOST_TEXT_LINES;
    List<String> shown = new ArrayList<>();
    text.replace("\r\n", "\n")
        .replace("\t", "    ")
        .replace("\r", "<U+000D>")
        .lines()
        .map(SafeText::line)
        .forEach(line -> {
          int from = body.size();
          fold(line, "", most);
          if (body.size() > from) {
            shown.add(String.join("", body.subList(from, body.size())));
          }
        });
    items.add(new Review.Item("text", "", String.join("\n", shown)));
  }

  /** Adds a sentence that holds no free text of the document. */
  public void note(String sentence) {
    items.add(new Review.Item("note", "", SafeText.line(sentence)));
    body.addAll(rows(SafeText.line(sentence), "    "));
  }

  public void warn(String warning) {
    if (full || warnings.size() < MOST_ITEMS) {
      warnings.add(SafeText.line(warning, MOST_CHARS));
    } else {
      cut = true;
    }
  }

  public Review finish(String kind, String title, List<Change> changes) {
    details.forEach(Runnable::run);
    details.clear();
    return new Review(
        kind,
        title,
        changes,
        List.copyOf(body),
        List.copyOf(items),
        cut,
        List.copyOf(warnings),
        headline);
  }

  private void fold(String line, String indent, int most) {
    rows(line, indent).forEach(row -> add(row, most));
  }

  /**
   * Folds a line of safe text to the page's width, after a space unless a word fills a whole row.
   * Each further row begins with the indent, and no character is dropped.
   */
  public static List<String> rows(String line, String indent) {
    List<String> rows = new ArrayList<>();
    StringBuilder row = new StringBuilder();
    int columns = 0;
    for (String word : AFTER_SPACE.split(line, -1)) {
      int length = word.codePoints().map(Page::width).sum();
      boolean moves = columns + length > COLUMNS && indent.length() + length <= COLUMNS;
      for (int point : word.codePoints().toArray()) {
        if (moves || columns + width(point) > COLUMNS) {
          rows.add(row.toString());
          row = new StringBuilder(indent);
          columns = indent.length();
          moves = false;
        }
        row.appendCodePoint(point);
        columns += width(point);
      }
    }
    rows.add(row.toString());
    return rows;
  }

  private static int width(int point) {
    return point < FIRST_WIDE ? 1 : 2;
  }

  private void add(String row, int most) {
    if (full || body.size() < most) {
      body.add(row);
    } else {
      cut = true;
    }
  }
}
