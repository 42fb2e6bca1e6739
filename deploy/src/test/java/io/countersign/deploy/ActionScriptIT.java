package io.countersign.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The GitHub Action's script. A start-up file of bash imitates other runners. */
class ActionScriptIT {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "uname() { echo Darwin; }          | runs only on Linux, and this runner has Darwin",
        "uname() { echo MINGW64_NT-10.0; } | runs only on Linux",
        "enable -n mapfile                 | needs bash 4.4",
        "realpath() { return 1; }          | needs GNU",
        "uname() { echo Linux; }; PATH=/none | lacks curl",
        ":                                 | cannot get a token"
      })
  void anUnfitRunnerIsToldSoBeforeAnyWork(String runner, String words, @TempDir Path folder)
      throws Exception {
    Path startUp = Files.writeString(folder.resolve("start-up"), runner);
    ProcessBuilder shell = new ProcessBuilder("bash", "ci/github/sign.sh");
    shell.environment().put("BASH_ENV", startUp.toString());
    shell.environment().put("RUNNER_TEMP", folder.toString());
    shell.environment().put("SIGN_STEP", "ask");
    shell.environment().remove("ACTIONS_ID_TOKEN_REQUEST_URL");

    Process script = shell.redirectErrorStream(true).start();

    assertThat(new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains(words);
    assertThat(script.waitFor()).isEqualTo(1);
  }
}
