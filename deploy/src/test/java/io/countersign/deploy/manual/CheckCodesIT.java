package io.countersign.deploy.manual;

import static io.countersign.deploy.manual.ProductSources.matches;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Compares the check codes in the sources with docs/reference/codes.md. That page cannot be
 * generated, because each check names its code where it fails.
 */
class CheckCodesIT {
  private static final String CODE = "([a-z-]+:[a-z-]+)";

  private final String page = ProductSources.page("codes.md");

  /** The strings in the product's sources that have the form of a code. */
  private final Set<String> inSources =
      ProductSources.all()
          .flatMap(source -> matches("\"" + CODE + "[\":]", source))
          .collect(Collectors.toCollection(TreeSet::new));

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
}
