package io.countersign.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.cli.internal.options.DefaultOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class RootLineIT {
  private static final Pattern DEFAULT = Pattern.compile("[Dd]efault: [A-Z-]+(\\.[a-z]+)");

  @Test
  void onlyACommandThatUsesACardGetsThatOfTheEnvironment() {
    for (String line : List.of("doctor", "status", "backup seal fra", "backup restore a.backup")) {
      assertThat(variables(line)).as(line).isEmpty();
    }
    assertThat(variables("backup restore a.backup --card a.card"))
        .contains("COUNTERSIGN_PIN_FILE")
        .doesNotContain("COUNTERSIGN_CARD");
    assertThat(variables("pause --device amber")).isEmpty();
    assertThat(variables("resume --all")).contains("COUNTERSIGN_CARD", "COUNTERSIGN_CONNECTION");
    assertThat(variables("backup release restore.request"))
        .contains("COUNTERSIGN_CARD", "COUNTERSIGN_PIN_FILE");
    assertThat(variables("doctor --card a.card --pin-file pin"))
        .containsExactly("COUNTERSIGN_CONNECTION");
  }

  @Test
  void knowsWhereSignPutsItsResults(@TempDir Path folder) throws IOException {
    String file = Files.createFile(folder.resolve("a.rpm")).toString();

    assertThat(signatures("sign", file, "--as", "rpm", "-o", "signed/"))
        .containsExactly("signed/a.rpm");
    assertThat(signatures("sign", file, "--as", "openpgp")).containsExactly(file + ".asc");
    assertThat(signatures("sign", file, "-o", "named")).isEmpty();
    assertThat(signatures("sign", "--digest", "ab")).isEmpty();
  }

  @Test
  void refusesAListAndNamesTheWayOut() {
    for (String command : List.of("sign", "verify")) {
      String[] words = {command, "--list", "signing.conf"};
      RootLine line = new RootLine(CountersignCommand.commandLine(words).parseArgs(words));
      assertThatThrownBy(line::requireLendable).hasMessageContaining("--connection");
    }
  }

  private static List<String> signatures(String... words) {
    return new RootLine(CountersignCommand.commandLine(words).parseArgs(words)).signatures();
  }

  private static Set<String> variables(String line) {
    String[] words = line.split(" ", -1);
    return new RootLine(CountersignCommand.commandLine(words).parseArgs(words))
        .variables()
        .keySet();
  }

  @Test
  void aCommandDeliversOnlyItsOwnFiles() {
    List<String> names = List.of("ld.so.preload", "fra.join", "ams.join", "team.welcome", "fra.sh");
    for (String command : List.of("doctor", "status", "node update", "node install")) {
      assertThat(names).noneMatch(DefaultOutput.of(spec(command), List.of("fra")));
    }
    assertThat(names)
        .filteredOn(DefaultOutput.of(spec("node new"), List.of("fra")))
        .containsExactly("fra.join");
  }

  @Test
  void aDeclarationCoversNoSubcommand() {
    assertThat(outputs("backup restore a.backup")).accepts("restore.request").rejects("a.backup");
    assertThat(outputs("backup seal fra")).accepts("a.backup").rejects("a\n.backup", "a.backup.sh");
    assertThat(outputs("backup list")).rejects("a.backup");
  }

  private static Predicate<String> outputs(String line) {
    String[] words = line.split(" ", -1);
    return new RootLine(CountersignCommand.commandLine(words).parseArgs(words)).outputs();
  }

  private static CommandSpec spec(String command) {
    String[] words = command.split(" ", -1);
    CommandLine line = CountersignCommand.commandLine(words);
    for (String word : words) {
      line = line.getSubcommands().get(word);
    }
    return line.getCommandSpec();
  }

  @Test
  void everyDefaultOutputInTheHelpIsDelivered() {
    assertThat(undelivered(CountersignCommand.commandLine())).isEmpty();
  }

  private static Stream<String> undelivered(CommandLine line) {
    CommandSpec spec = line.getCommandSpec();
    String name = spec.qualifiedName().replaceFirst("^countersign ?", "");
    return Stream.concat(
        spec.options().stream()
            .filter(option -> option.longestName().equals("--output"))
            .flatMap(option -> DEFAULT.matcher(String.join(" ", option.description())).results())
            .map(found -> "a" + found.group(1))
            .filter(DefaultOutput.of(spec, List.of("a")).negate())
            .map(file -> name + ": " + file),
        line.getSubcommands().values().stream().flatMap(RootLineIT::undelivered));
  }
}
