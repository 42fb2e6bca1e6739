package io.countersign.deploy.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the causes in the manual, the alerts and JSON against {@link FindingCause}. */
class FindingCausesIT {
  private static final List<String> CODES =
      Stream.of(FindingCause.values()).map(FindingCause::code).toList();

  @Test
  void theManualListsExactlyTheCauses() throws IOException {
    List<String> listed = new ArrayList<>();
    for (String page :
        List.of("reference/codes.md", "operate/operating.md", "service/service-operators.md")) {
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

  private static Stream<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
  }
}
