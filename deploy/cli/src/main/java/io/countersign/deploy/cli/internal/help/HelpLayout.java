package io.countersign.deploy.cli.internal.help;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Layout of {@code --help}: spaced paragraphs, and top-level commands under headings. */
public final class HelpLayout {
  private static final int NAME_COLUMN = 14;

  private HelpLayout() {}

  /**
   * Applies the layout to a command line and all its subcommands.
   *
   * @param groups the classes of the top-level commands by heading, in display order. Only their
   *     annotations are read, so they need not be subcommands of {@code root}
   */
  public static void apply(CommandLine root, Supplier<Map<String, List<Class<?>>>> groups) {
    applyToTree(root);
    root.getCommandSpec().usageMessage().commandListHeading("");
    root.getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> commands(groups.get()));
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

  private static String commands(Map<String, List<Class<?>>> groups) {
    StringBuilder out = new StringBuilder();
    groups.forEach(
        (heading, commands) -> {
          out.append('\n').append(heading).append(":\n");
          for (Class<?> type : commands) {
            Command command = type.getAnnotation(Command.class);
            if (!command.hidden()) {
              out.append(
                  ("  %-" + NAME_COLUMN + "s%s\n")
                      .formatted(command.name(), command.description()[0]));
            }
          }
        });
    return out.append("\nRun 'countersign help COMMAND' for details.\n").toString();
  }
}
