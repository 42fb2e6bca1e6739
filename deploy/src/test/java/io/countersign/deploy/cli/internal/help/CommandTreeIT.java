package io.countersign.deploy.cli.internal.help;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.cli.CountersignCommand;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The size of the command tree, and the spelling of its commands. */
class CommandTreeIT {
  /** The joint between two parts of a string literal. */
  private static final Pattern JOINT = Pattern.compile("\"\\s++\\+ \"");

  @Test
  void listsAreShort() {
    CommandPage root = new CommandPage(CountersignCommand.commandLine().getCommandSpec());

    assertThat(root.children()).hasSize(26 + 1);
    assertThat(root.tree().skip(1))
        .allSatisfy(page ->
            assertThat(page.children())
                .as(page.spec().qualifiedName())
                .hasSizeLessThanOrEqualTo(17));
  }

  @Test
  void everyRowReachesItsCommand() {
    assertThat(CommandTable.ROWS)
        .filteredOn(row -> !row.isGroup())
        .allSatisfy(row -> {
          CommandLine reached = reached(String.join(" ", row.path()) + " --help");
          Class<?> type = row.type().orElseThrow();
          assertThat(reached.<Object>getCommand()).isInstanceOf(type);
          assertThat(row.name()).isEqualTo(type.getAnnotation(CommandLine.Command.class).name());
        });
  }

  @Test
  void everyCommandHasOneSpelling() {
    List<CommandSpec> all = specs(CountersignCommand.commandLine()).toList();

    assertThat(all).flatMap(spec -> List.of(spec.aliases())).isEmpty();
    assertThat(all)
        .map(CommandSpec::userObject)
        .filteredOn(Objects::nonNull)
        .map(code -> code instanceof Method ? code : code.getClass())
        .doesNotHaveDuplicates();
  }

  /** A second spelling could hide among them. */
  @Test
  void onlyHelpersAndChildProcessesAreHidden() {
    List<CommandSpec> all = specs(CountersignCommand.commandLine()).toList();

    assertThat(all)
        .filteredOn(spec -> spec.usageMessage().hidden())
        .map(CommandSpec::qualifiedName)
        .containsExactlyInAnyOrder(
            "countersign completion",
            "countersign man-pages",
            "countersign ring look",
            "countersign ring ceremony deal",
            "countersign lab drill devices");
    assertThat(all.stream().flatMap(spec -> spec.options().stream()))
        .filteredOn(OptionSpec::hidden)
        .map(OptionSpec::longestName)
        .containsOnly("--apart", "--record-version");
  }

  private static Stream<CommandSpec> specs(CommandLine command) {
    return Stream.concat(
        Stream.of(command.getCommandSpec()),
        command.getSubcommands().values().stream().flatMap(CommandTreeIT::specs));
  }

  @ParameterizedTest
  @CsvSource({
    "release install --product p --version 1 --until 9d, countersign release",
    "release --product fetch publish --version 1 --until=9d, countersign release",
    "backup restore amber, countersign backup",
    "backup amber restore --custodians ada, countersign backup",
    "backup restore amber.backup, countersign backup restore",
    "release install b.bundle --help, countersign release install",
    "backup restore confirm, countersign backup restore confirm",
    "service policy check file, countersign service policy check"
  })
  void aNewSubcommandDoesNotCaptureAnArgument(String line, String command) {
    assertThat(reached(line).getCommandSpec().qualifiedName()).isEqualTo(command);
  }

  @Test
  void messagesAndTheManualNameOnlyCurrentCommands() throws IOException {
    CommandLine root = CountersignCommand.commandLine();
    Pattern mention = Pattern.compile("(?m)(?:['`]|: |^ *)countersign ([a-z][a-z0-9 -]*)");
    Set<String> named = mentions(mention, "java|js|md|yml");

    assertThat(named)
        .contains("member revoke")
        .filteredOn(line -> !isCurrent(root, List.of(line.split(" +", -1))))
        .isEmpty();
  }

  @Test
  void commandsInMessagesHaveTheOptionsThatTheyAreGiven() throws IOException {
    CommandLine root = CountersignCommand.commandLine();
    Pattern mention = Pattern.compile("(?:countersign | '(?!countersign))([a-z][^'`\"\\n;(|]*+)");

    assertThat(mentions(mention, "java|js"))
        .contains("ring renew --all")
        .filteredOn(line -> !hasItsOptions(root, line))
        .isEmpty();
    assertThat(hasItsOptions(root, "node protect %s --pin-file FILE")).isFalse();
  }

  /** Reads the source, so it also covers the cures that no test provokes. */
  @Test
  void curesNameCurrentCommandsWithTheirOptions() throws IOException {
    CommandLine root = CountersignCommand.commandLine();
    Pattern call =
        Pattern.compile(
            "(?:Step|Cures)\\.run\\(\\s*+(\"(?:[^()]++|\\((?:[^()]++|\\([^()]*+\\))*+\\))*+)");
    Pattern literal = Pattern.compile("\"([^\"]*+)\"");
    assertThat(mentions(call, "java"))
        .map(arguments -> arguments.replaceAll("\\+ \"[^\"]*+\"", ""))
        .map(arguments ->
            String.join(
                " ", literal.matcher(arguments).results().map(word -> word.group(1)).toList()))
        .contains("ring renew --all", "key reshare --cancel")
        // Its subcommand is a variable.
        .filteredOn(line -> !line.equals("service --node"))
        .filteredOn(line ->
            !isCurrent(root, List.of(line.strip().split(" +", -1)))
                || !hasItsOptions(root, line.replace(",", "")))
        .isEmpty();
  }

  /** Values are not parsed, because messages have placeholders for them. */
  private static boolean hasItsOptions(CommandLine root, String line) {
    String typed = line.split("[,.&] | -- ", -1)[0];
    CommandLine command = root;
    for (String word : typed.split(" +", -1)) {
      if (!command.getSubcommands().containsKey(word)) {
        break;
      }
      command = command.getSubcommands().get(word);
    }
    Set<String> options = new TreeSet<>(command.getCommandSpec().optionsMap().keySet());
    options.addAll(command.getCommandSpec().negatedOptionsMap().keySet());
    return command.equals(root)
        || Pattern.compile(" (--?[a-z][a-z0-9-]*)")
            .matcher(typed)
            .results()
            .allMatch(option -> options.contains(option.group(1)));
  }

  private static Set<String> mentions(Pattern mention, String extensions) throws IOException {
    Set<String> named = new TreeSet<>();
    for (String place :
        List.of(
            "docs",
            "cli/src/main",
            "admin/src/main",
            "client/src/main",
            "node/src/main",
            "service/src/main",
            "sheets/src/main",
            "assessment/src/main",
            "web/src/main",
            "../coordinator/src/main",
            "../signing-device/src/main",
            "../protocol/src/main",
            "../authorizing-agent/src/main")) {
      try (Stream<Path> files = Files.walk(Path.of(place))) {
        for (Path file :
            files.filter(path -> path.toString().matches(".*\\.(" + extensions + ")")).toList()) {
          mention
              .matcher(JOINT.matcher(Files.readString(file)).replaceAll(""))
              .results()
              .forEach(found -> named.add(found.group(1).strip()));
        }
      }
    }

    return named;
  }

  private static boolean isCurrent(CommandLine root, List<String> words) {
    CommandLine command = root;
    for (String word : words) {
      if (!command.getSubcommands().containsKey(word)) {
        return word.startsWith("-")
            || command.getSubcommands().isEmpty()
            || command.getCommand() instanceof Callable;
      }
      command = command.getSubcommands().get(word);
    }
    return true;
  }

  private static CommandLine reached(String line) {
    String[] words = line.split(" ", -1);
    List<CommandLine> path =
        CountersignCommand.commandLine(words).parseArgs(words).asCommandLineList();
    return path.get(path.size() - 1);
  }
}
