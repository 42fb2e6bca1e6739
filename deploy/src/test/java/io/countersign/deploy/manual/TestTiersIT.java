package io.countersign.deploy.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the division of the tests into unit tests and integration tests. */
class TestTiersIT {
  private static final Pattern TEST =
      Pattern.compile("(?m)^ +@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b");
  private static final String SLOW = "@Tag(\"slow\")";

  @Test
  void everyInvariantHasAUnitTestThatIsNotSlow() throws IOException {
    List<String> unitTests = new ArrayList<>();
    for (Path source : ManualIT.files(".*Test\\.java")) {
      if (hasTestThatIsNotSlow(Files.readString(source))) {
        unitTests.add("`" + source.getFileName().toString().replace(".java", "`"));
      }
    }

    assertThat(
            Files.readAllLines(
                ManualIT.repositoryRoot().resolve("deploy/docs/develop/architecture.md")))
        .filteredOn(line -> line.matches("\\| I\\d+ \\|.*"))
        .isNotEmpty()
        .filteredOn(row -> unitTests.stream().noneMatch(row::contains))
        .as("invariants that name no test of a plain mvn verify")
        .isEmpty();
  }

  @Test
  void everyTestIsInAClassThatMavenRuns() throws IOException {
    for (Path source : ManualIT.files(".*(?<!Test|IT)\\.java")) {
      assertThat(TEST.matcher(Files.readString(source)).find())
          .withFailMessage("%s has tests: end its name with Test or IT", source)
          .isFalse();
    }
  }

  private static boolean hasTestThatIsNotSlow(String code) {
    return code.lines().noneMatch(SLOW::equals)
        && TEST.matcher(code).results().count()
            > code.lines().filter(line -> line.contains(SLOW)).count();
  }
}
