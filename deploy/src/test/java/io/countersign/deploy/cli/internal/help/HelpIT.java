package io.countersign.deploy.cli.internal.help;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.local.JavaCommand;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Help;

/** Help, suggestions, completion, man pages and the version text. */
@Timeout(180)
class HelpIT {
  @TempDir private Path directory = Path.of("");

  @Test
  void topLevelHelpListsEveryCommandUnderAHeading() {
    String help = output("--help");

    assertThat(help)
        .contains("\nGet started:\n  demo ", "\nApprove:\n  inbox ")
        .doesNotContain("man-pages");
    assertThat(help.lines()).allMatch(line -> line.length() <= 80);
    assertThat(root().children())
        .allSatisfy(page -> assertThat(help).contains(" " + page.summary() + "\n"));
  }

  @Test
  void summariesAreOneShortSentenceAndNoParagraphBreaksOff() {
    assertThat(root().tree().skip(1))
        .allSatisfy(page -> {
          assertThat(page.summary()).matches("[A-Z][^.]{1,62}\\.");
          assertThat(page.paragraphs())
              .allMatch(text -> text.endsWith(".") || text.startsWith(CommandPage.EXAMPLE));
          assertThat(page.arguments().values()).allMatch(text -> text.endsWith("."));
        });
  }

  @Test
  void helpCommandFindsNestedCommands() {
    assertThat(output("help", "member", "revoke"))
        .startsWith("Usage: countersign member revoke")
        .isEqualTo(output("member", "revoke", "--help"));
    assertThat(output("help")).isEqualTo(output("--help"));
  }

  @Test
  @Tag("slow")
  void suggestsSimilarCommandsAndOptions() throws Exception {
    assertThat(process(1, "aprove")).contains("unknown command 'aprove'", "Did you mean: approve");
    assertThat(process(1, "sing")).contains("Did you mean: sign?");
    assertThat(process(1, "help", "member", "revok")).contains("Did you mean: revoke");
    assertThat(process(1, "sign", "file", "--evidnce")).contains("Did you mean: --evidence?");
  }

  @Test
  void suggestionsLookInsideGroupsKnowUsualWordsAndDestroyNothing() throws Exception {
    assertThat(process(1, "key", "rotate", "main"))
        .contains("countersign key refresh")
        .doesNotContain("delete");
    assertThat(process(1, "key", "delet")).doesNotContain("Did you mean");
    assertThat(process(1, "revoke", "bo")).contains("countersign member revoke");
    assertThat(process(1, "admin", "add-key", "keys.conf"))
        .contains("unknown command 'admin'", "Did you mean: countersign key add?");
  }

  @Test
  @Tag("slow")
  void bashCompletesASubcommand() throws Exception {
    Path script =
        Files.writeString(directory.resolve("completion"), process(0, "completion", "bash"));
    String complete =
        "source \"$0\"; COMP_LINE='countersign device repl'; COMP_WORDS=($COMP_LINE);"
            + " COMP_CWORD=2; _complete_countersign; echo \"${COMPREPLY[@]}\"";

    assertThat(run(0, List.of("bash", "-c", complete, script.toString()))).isEqualTo("replace\n");
    assertThat(process(0, "completion", "zsh")).contains("bashcompinit");
    assertThat(process(1, "completion", "fish")).contains("bash, zsh");
  }

  @Test
  void writesAManPageForEachVisibleCommand() {
    assertThat(output("man-pages", directory.toString())).isEmpty();

    assertThat(directory.toFile().list())
        .hasSize((int) root().tree().count())
        .contains("countersign.1")
        .doesNotContain("countersign-ring-ceremony-deal.1");
    assertThat(directory.resolve("countersign-member-revoke.1"))
        .content()
        .startsWith(".TH COUNTERSIGN-MEMBER-REVOKE 1")
        .contains("\\fB\\-\\-wait DURATION\\fR");
  }

  @Test
  void versionNamesTheCommitIfThereIsOne() {
    Properties build = new Properties();
    assertThat(VersionProvider.text("1.2", build)).isEqualTo("countersign 1.2");
    build.setProperty("commit", "");
    assertThat(VersionProvider.text("1.2", build)).isEqualTo("countersign 1.2");
    build.setProperty("commit", "456115fd");
    assertThat(VersionProvider.text("1.2", build)).isEqualTo("countersign 1.2 (commit 456115fd)");
    assertThat(output("--version")).startsWith("countersign ");
  }

  private static CommandPage root() {
    return new CommandPage(CountersignCommand.commandLine().getCommandSpec());
  }

  private static String output(String... arguments) {
    StringWriter text = new StringWriter();
    CommandLine line =
        CountersignCommand.commandLine(arguments)
            .setOut(new PrintWriter(text))
            .setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF));
    assertThat(line.execute(arguments)).isZero();
    return text.toString();
  }

  private static String process(int exit, String... arguments) throws Exception {
    return run(exit, JavaCommand.brief(128, List.of(arguments)));
  }

  private static String run(int exit, List<String> command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(text).isEqualTo(exit);
    return text;
  }
}
