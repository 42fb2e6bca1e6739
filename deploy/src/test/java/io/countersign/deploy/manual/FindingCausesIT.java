package io.countersign.deploy.manual;

import static io.countersign.deploy.manual.GeneratedPage.row;
import static io.countersign.deploy.manual.GeneratedPage.table;
import static io.countersign.deploy.manual.ProductSources.matches;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the causes in the manual, the alerts and JSON against {@link FindingCause}. */
class FindingCausesIT {
  private static final List<String> CODES =
      Stream.of(FindingCause.values()).map(FindingCause::code).toList();

  /** The page has the causes with a comment. The pages on hosts and services have the others. */
  @Test
  void thePageIsCurrent() throws IOException {
    String source = ProductSources.of(FindingCause.class.getSimpleName());
    List<String> rows = new ArrayList<>();
    for (FindingCause cause : FindingCause.values()) {
      GeneratedPage.comment(source, cause)
          .ifPresent(meaning -> rows.add(row("`" + cause.code() + "`", meaning)));
    }

    GeneratedPage.requireCurrent(
        "findings.md",
        getClass(),
        """
        # Findings

        The `cause` of a [finding](../operate/operating.md#findings) is one of these. [Hosts](../operate/operating.md) and [crypto services](../service/service-operators.md#findings) have more.
        %s
        A device reports `share-missing`, `share-not-stored`, `restore-unconfirmed` and `build-not-named` among its alarms, with severity `notice`, for as long as they hold.
        """
            .formatted(table(rows, "Cause", "Meaning")));
  }

  @Test
  void theManualListsExactlyTheCauses() throws IOException {
    List<String> listed = new ArrayList<>();
    for (String page :
        List.of("reference/findings.md", "operate/operating.md", "service/service-operators.md")) {
      matches("(?m)^\\| Cause \\| Meaning .*\n((?:\\|.*\n)+)", read("docs/" + page))
          .flatMap(table -> matches("(?m)^\\|([^|]+)", table))
          .flatMap(firstCell -> matches("`([^`]+)`", firstCell))
          .forEach(listed::add);
    }

    assertThat(listed).hasSameElementsAs(CODES);
  }

  @Test
  void theAlertsSelectOnlyCausesThatExist() throws IOException {
    for (String file :
        List.of("docs/monitoring/alerts.yml", "acceptance/monitoring/alerts-test.yml")) {
      assertThat(
              matches("\\bcause[=!~]+\"([^\"]+)", read(file))
                  .flatMap(selector -> Stream.of(selector.split("\\|", -1))))
          .as(file)
          .isNotEmpty()
          .allMatch(pattern -> CODES.stream().anyMatch(code -> code.matches(pattern)));
    }
  }

  @Test
  void jsonHasTheCodeAndKeepsOneOfALaterRelease() throws IOException {
    ObjectMapper mapper = new ObjectMapper();
    Finding known = Finding.of(FindingCause.KEY_LOST, "key a", Finding.State.LOST, "is lost");
    String json =
        "{\"cause\":\"key-lost\",\"subject\":\"key a\",\"state\":\"lost\",\"text\":\"is lost\",\"cure\":[]}";
    Finding later = mapper.readValue(json.replace("key-lost", "key-melted"), Finding.class);

    assertThat(mapper.writeValueAsString(known)).isEqualTo(json);
    assertThat(mapper.readValue(json, Finding.class).knownCause()).contains(FindingCause.KEY_LOST);
    assertThat(later.cause()).isEqualTo("key-melted");
    assertThat(later.knownCause()).isEmpty();
  }

  private static String read(String file) throws IOException {
    return Files.readString(ManualIT.repositoryRoot().resolve("deploy").resolve(file));
  }
}
