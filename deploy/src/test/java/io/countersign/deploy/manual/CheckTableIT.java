package io.countersign.deploy.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Nothing in deploy/acceptance is a check that CI never runs. */
class CheckTableIT {
  private static final Path ROOT = ManualIT.repositoryRoot();
  private static final Path ACCEPTANCE = ROOT.resolve("deploy/acceptance");
  private static final Pattern ROW =
      Pattern.compile(
          "(landing|short|full|part|long|timed) +[a-z]+ +(?:early|apart|maven|idle|alone) +(?:\\w+=\\S+ )?(.+)");

  @Test
  void theTableListsExactlyTheScriptsThatAreChecks() throws IOException {
    List<String> scripts = new ArrayList<>(scripts(ACCEPTANCE));
    scripts.removeAll(List.of("lib", "postgres"));
    scripts.addAll(scripts(ACCEPTANCE.resolve("checks")));

    assertThat(checksOfAll()).map(check -> check.split(" ", 2)[0]).hasSameElementsAs(scripts);
  }

  @Test
  void everyStepIsInAScenarioThatRunsWhole() throws IOException {
    Path scenarios = ACCEPTANCE.resolve("scenarios");

    assertThat(scripts(scenarios))
        .filteredOn(name -> Files.isDirectory(scenarios.resolve(name)))
        .isNotEmpty()
        .allSatisfy(name -> {
          assertThat(checksOfAll()).contains("scenario " + name);
          Matcher steps =
              Pattern.compile("(?m)^steps=\\(([^)]+)")
                  .matcher(Files.readString(scenarios.resolve(name + ".sh")));
          assertThat(steps.find()).isTrue();
          assertThat(steps.group(1).strip().split("\\s+", -1))
              .hasSameElementsAs(scripts(scenarios.resolve(name)));
        });
  }

  /** Returns the checks that {@code .ci/run --all} runs. */
  private static List<String> checksOfAll() throws IOException {
    List<String> checks = new ArrayList<>();
    for (String line : Files.readAllLines(ROOT.resolve(".ci/checks"))) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        Matcher row = ROW.matcher(line);
        assertThat(row.matches()).as(line).isTrue();
        if (!row.group(1).matches("short|part")) {
          checks.add(row.group(2));
        }
      }
    }
    return checks;
  }

  private static List<String> scripts(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".sh"))
          .map(name -> name.replaceFirst("\\.sh$", ""))
          .toList();
    }
  }
}
