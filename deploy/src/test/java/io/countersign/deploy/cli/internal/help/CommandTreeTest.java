package io.countersign.deploy.cli.internal.help;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.cli.internal.help.CommandTable.Row;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The size of the command tree, and the spellings of earlier releases. */
class CommandTreeTest {
  @Test
  void listsAreShort() {
    CommandPage root = new CommandPage(CountersignCommand.commandLine().getCommandSpec());

    assertThat(root.children()).hasSize(24 + 1);
    assertThat(root.tree().skip(1))
        .allSatisfy(
            page ->
                assertThat(page.children())
                    .as(page.spec().qualifiedName())
                    .hasSizeLessThanOrEqualTo(16));
  }

  @Test
  void everySpellingReachesItsCommand() {
    assertThat(CommandTable.ROWS)
        .filteredOn(row -> !row.isGroup())
        .anyMatch(Row::isAlias)
        .allSatisfy(
            row -> {
              CommandLine reached = reached(String.join(" ", row.path()) + " --help");
              Class<?> type = row.type().orElseThrow();
              assertThat(reached.<Object>getCommand()).isInstanceOf(type);
              assertThat(row.current())
                  .endsWith(type.getAnnotation(CommandLine.Command.class).name());
              if (row.isAlias()) {
                assertThat(reached.getCommandSpec().usageMessage().hidden()).isTrue();
                assertThat(reached.getUsageMessage())
                    .contains("is now '" + String.join(" ", row.current()));
              }
            });
  }

  @ParameterizedTest
  @CsvSource({
    "release install --product p --version 1 --until 9d, countersign release",
    "release --product fetch publish --version 1 --until=9d, countersign release",
    "backup restore amber, countersign backup",
    "backup amber restore --custodians ada, countersign backup",
    "admin policy check, countersign admin policy",
    "backup restore amber.backup, countersign backup restore",
    "release install b.bundle --help, countersign release install",
    "backup restore confirm, countersign backup restore confirm",
    "service policy check file, countersign service policy check"
  })
  void aNewSubcommandDoesNotCaptureAnArgument(String line, String command) {
    assertThat(reached(line).getCommandSpec().qualifiedName()).isEqualTo(command);
  }

  private static CommandLine reached(String line) {
    String[] words = line.split(" ", -1);
    List<CommandLine> path =
        CountersignCommand.commandLine(words).parseArgs(words).asCommandLineList();
    return path.get(path.size() - 1);
  }
}
