package io.countersign.deploy.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the check codes in the sources with docs/reference/codes.md. That page cannot be
 * generated, because each check names its code where it fails.
 */
class CheckCodesIT {
  private static final Path ROOT = ManualIT.repositoryRoot();
  private static final String CODE = "([a-z-]+:[a-z-]+)";

  private final String page = Files.readString(ROOT.resolve("deploy/docs/reference/codes.md"));

  /** The strings in the product's sources that have the form of a code. */
  private final Set<String> inSources = new TreeSet<>();

  CheckCodesIT() throws IOException {
    for (Path source : ManualIT.files(".*\\.java")) {
      if (source.toString().contains("/src/main/")
          && !source.startsWith(ROOT.resolve("deploy/lab"))) {
        matches("\"" + CODE + "[\":]", Files.readString(source)).forEach(inSources::add);
      }
    }
  }

  @Test
  void everyCodeThatThePageExplainsExists() {
    assertThat(matches("`" + CODE + "`", page))
        .filteredOn(code -> !code.equals("subject:aspect") && !inSources.contains(code))
        .isEmpty();
  }

  @Test
  void thePageNamesEveryAspectOfItsSubjects() {
    Set<String> listed = new HashSet<>(matches("`" + CODE + "`", page).toList());
    for (String row : matches("(?m)^(\\| `[a-z-]+`.*\\|.*\\|.*\\|)$", page).toList()) {
      String[] cells = row.split("\\|", -1);
      for (String subject : matches("`([a-z-]+)`", cells[1]).toList()) {
        matches("`([a-z-]+)`", cells[3]).forEach(aspect -> listed.add(subject + ":" + aspect));
      }
    }
    Set<String> subjects = new HashSet<>(listed.stream().map(CheckCodesIT::subject).toList());

    assertThat(inSources)
        .filteredOn(code -> subjects.contains(subject(code)))
        .isNotEmpty()
        .filteredOn(code -> !listed.contains(code))
        .isEmpty();
  }

  private static String subject(String code) {
    return code.substring(0, code.indexOf(':'));
  }

  private static Stream<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
  }
}
