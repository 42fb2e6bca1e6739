package io.countersign.deploy.cli.internal.help;

import io.countersign.deploy.cli.internal.backup.BackupCommand;
import io.countersign.deploy.cli.internal.help.CommandTable.Row;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The part of the command tree that one command line can reach. Loading all commands would take
 * most of a second.
 */
public final class CommandTree {
  /** Command lines that print the version or the list of commands. */
  private static final List<List<String>> ABOUT_ROOT =
      List.of(
          List.of("--version"), List.of("-V"), List.of("--help"), List.of("-h"), List.of("help"));

  private CommandTree() {}

  /** Adds the commands that the arguments can reach, or all if that is not obvious. */
  public static void addTo(CommandLine root, List<String> arguments) {
    if (ABOUT_ROOT.contains(arguments)) {
      root.addSubcommand(new HelpCommand());
    } else {
      // The commands of this package describe the others, and need them all.
      boolean describes =
          next(List.of(), arguments).filter(row -> row.target().startsWith("help.")).isPresent();
      addBelow(root, List.of(), describes ? List.of() : arguments);
    }
    HelpLayout.apply(root);
  }

  private static void addBelow(CommandLine parent, List<String> path, List<String> rest) {
    Optional<Row> next = next(path, rest);
    if (next.isPresent()) {
      add(parent, next.get(), rest.subList(1, rest.size()));
    } else if (rest.isEmpty() || !takes(parent, rest)) {
      CommandTable.below(path).forEach(row -> add(parent, row, List.of()));
    }
  }

  /** Returns true if the arguments are for the command itself, or for a subcommand that it has. */
  private static boolean takes(CommandLine command, List<String> rest) {
    return command.getSubcommands().containsKey(rest.get(0))
        || !(command.getCommandSpec().positionalParameters().isEmpty()
            || rest.contains("--help")
            || rest.contains("-h"));
  }

  /** Returns the row that the first of the remaining arguments selects. */
  private static Optional<Row> next(List<String> path, List<String> rest) {
    return CommandTable.below(path).stream()
        .filter(row -> !rest.isEmpty() && row.name().equals(rest.get(0)))
        .filter(row -> !isOperand(path, rest))
        .findFirst();
  }

  /**
   * Returns true if the next word is a file or a name, as it was before a subcommand was called so.
   * With {@code --until}, {@code release install} licenses a file named "install".
   */
  private static boolean isOperand(List<String> path, List<String> rest) {
    if (path.equals(List.of("release"))) {
      return rest.stream().anyMatch(word -> word.equals("--until") || word.startsWith("--until="));
    }
    return path.equals(List.of("backup")) && BackupCommand.namesOnlyParties(rest);
  }

  private static void add(CommandLine parent, Row row, List<String> rest) {
    Optional<CommandLine> made =
        row.isGroup() || next(row.path(), rest).isPresent()
            ? Optional.of(group(row))
            : row.type().map(CommandLine::new);
    made.ifPresent(command -> {
      command.getCommandSpec().name(row.name());
      parent.addSubcommand(row.name(), command);
      addBelow(command, row.path(), rest);
    });
  }

  private static CommandLine group(Row row) {
    CommandSpec spec = CommandSpec.create().mixinStandardHelpOptions(true);
    spec.usageMessage().description(row.target());
    return new CommandLine(spec);
  }
}
