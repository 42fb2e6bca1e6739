package io.countersign.deploy.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Compares a generated page of the manual with its sources, or writes it again. */
public final class GeneratedPage {
  private static final String REGENERATE = "countersign.regenerate";

  private GeneratedPage() {}

  /**
   * Fails unless the page has this text. With {@code -Dcountersign.regenerate=true}, it first
   * writes the page.
   *
   * @param name the page's file in docs/reference
   * @param test the calling test, which the page names as the way to write it again
   */
  public static void requireCurrent(String name, Class<?> test, String markdown)
      throws IOException {
    String how =
        "mvn test -Dtest=%s -Dsurefire.failIfNoSpecifiedTests=false -D%s=true"
            .formatted(test.getSimpleName(), REGENERATE);
    String expected = "<!-- generated -->\n<!-- Regenerate with: " + how + " -->\n\n" + markdown;
    Path page = ManualIT.repositoryRoot().resolve("deploy/docs/reference").resolve(name);
    if (Boolean.getBoolean(REGENERATE)) {
      Files.writeString(page, expected);
    }

    assertThat(page).as("The page is out of date. Regenerate it with: " + how).hasContent(expected);
  }

  /** Returns the Markdown comment above an enum's constant, from the enum's source. */
  static Optional<String> comment(String source, Enum<?> constant) {
    return ProductSources.matches("((?: */// .*\n)+) *" + constant.name() + "\\b", source)
        .findFirst()
        .map(comment -> comment.replace("///", ""));
  }

  /** Returns a Markdown table after an empty line, or nothing if there are no rows. */
  static String table(List<String> rows, String... headings) {
    return rows.isEmpty()
        ? ""
        : "\n" + row(headings) + "|---".repeat(headings.length) + "|\n" + String.join("", rows);
  }

  /** Returns one line of a table. Line breaks within a cell become spaces. */
  static String row(String... cells) {
    return Arrays.stream(cells)
        .map(cell -> cell.strip().replaceAll("\\s+", " ").replace("|", "\\|"))
        .collect(Collectors.joining(" | ", "| ", " |\n"));
  }
}
