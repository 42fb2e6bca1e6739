package io.countersign.deploy.cli.internal.help;

import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Layout of {@code --help}: spaced paragraphs, and top-level commands under headings. */
public final class HelpLayout {
  private static final int NAME_COLUMN = 14;

  private HelpLayout() {}

  /**
   * Applies the layout to a command line and all its subcommands.
   *
   * @param groups the top-level command names by heading, in display order
   */
  public static void apply(CommandLine root, Map<String, List<String>> groups) {
    applyToTree(root);
    root.getCommandSpec().usageMessage().commandListHeading("");
    root.getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> commands(help, groups));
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

  private static String commands(Help help, Map<String, List<String>> groups) {
    StringBuilder out = new StringBuilder();
    groups.forEach(
        (heading, names) -> {
          out.append('\n').append(heading).append(":\n");
          for (CommandPage page : new CommandPage(help.commandSpec()).children()) {
            if (names.contains(page.spec().name())) {
              out.append(
                  ("  %-" + NAME_COLUMN + "s%s\n").formatted(page.spec().name(), page.summary()));
            }
          }
        });
    return out.append("\nRun 'countersign help COMMAND' for details.\n").toString();
  }
}
