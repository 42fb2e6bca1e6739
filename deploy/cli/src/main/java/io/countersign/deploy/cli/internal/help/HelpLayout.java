package io.countersign.deploy.cli.internal.help;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Layout of {@code --help}: spaced paragraphs, and top-level commands under headings. */
final class HelpLayout {
  private static final int NAME_COLUMN = 14;

  private HelpLayout() {}

  /** Applies the layout to a command line and all its subcommands. */
  static void apply(CommandLine root) {
    applyToTree(root);
    root.getCommandSpec().usageMessage().commandListHeading("");
    root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> commands());
  }

  private static void applyToTree(CommandLine command) {
    command.getCommandSpec().versionProvider(new VersionProvider());
    command
        .getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_DESCRIPTION, HelpLayout::description);
    command.getSubcommands().values().forEach(HelpLayout::applyToTree);
  }

  private static String description(Help help) {
    UsageMessageSpec usage = help.commandSpec().usageMessage();
    StringBuilder out = new StringBuilder("\n");
    for (String paragraph : usage.description()) {
      out.append(
              paragraph.startsWith(CommandPage.EXAMPLE)
                  ? paragraph + "\n"
                  : wrap(paragraph, usage.width()))
          .append('\n');
    }
    return out.toString();
  }

  /** Wraps at spaces only. Picocli would also break inside option and file names. */
  private static String wrap(String paragraph, int width) {
    return paragraph.replaceAll("(.{1," + (width - 1) + "})(?: |$)", "$1\n");
  }

  /** Lists the top-level commands from their annotations, without building them. */
  private static String commands() {
    StringBuilder out = new StringBuilder();
    String heading = "";
    for (CommandTable.Row row : CommandTable.below(List.of())) {
      Optional<String> summary = summary(row);
      if (summary.isPresent()) {
        if (!row.heading().equals(heading)) {
          heading = row.heading();
          out.append('\n').append(heading).append(":\n");
        }
        out.append(("  %-" + NAME_COLUMN + "s%s\n").formatted(row.name(), summary.get()));
      }
    }
    return out
        + "\nRun 'countersign help COMMAND' for details.\n"
        + "For tab completion, see 'countersign help completion'.\n";
  }

  private static Optional<String> summary(CommandTable.Row row) {
    return row.isGroup()
        ? Optional.of(row.target())
        : row.type()
            .map(type -> type.getAnnotation(Command.class))
            .filter(command -> !command.hidden())
            .map(command -> command.description()[0]);
  }
}
