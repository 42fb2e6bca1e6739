package io.countersign.deploy.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the numbers of commands that three-sites.md states against the commands that it shows. */
class SetUpCountIT {
  private static final Pattern PROMPT = Pattern.compile("(?m)^\\[([a-z ]+)\\]\\$ ");

  private static String read(String page) throws IOException {
    return Files.readString(ManualIT.repositoryRoot().resolve("deploy/docs/" + page));
  }

  /** Counts a command once for each host that its prompt names. */
  private static int commands(String text) {
    return PROMPT.matcher(text).results().mapToInt(one -> one.group(1).split(" ").length).sum();
  }

  @Test
  void theGuideCountsEveryCommand() throws IOException {
    String page = read("guides/three-sites.md");
    int setUp = commands(page.substring(0, page.indexOf("\n## Check")));
    assertThat(setUp).isLessThanOrEqualTo(25);
    assertThat(page)
        .contains(
            "It takes %d commands".formatted(setUp),
            "test signature take %d more".formatted(commands(page) - setUp))
        .as("a command in the text would not be counted")
        .doesNotContain("`sudo ");
  }

  @Test
  void theGuideCountsTheTokensApart() throws IOException {
    String page = read("setup/tokens.md");
    String section =
        page.substring(page.indexOf("## Prepare the token"), page.indexOf("## Protect a new"));
    // The set-up needs no file with the PIN. One command stands in the text, for all three sites.
    String needed =
        section.replaceAll("(?m)^.*token\\.pin.*$", "").replace("`sudo ", "\n[fra ams par]$ ");
    assertThat(read("guides/three-sites.md"))
        .contains("with SoftHSM, they take " + commands(needed));
  }
}
