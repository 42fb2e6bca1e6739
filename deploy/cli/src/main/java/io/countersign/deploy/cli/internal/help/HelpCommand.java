package io.countersign.deploy.cli.internal.help;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** {@code countersign help}. Unlike picocli's own help command, it accepts nested commands. */
@Command(
    name = "help",
    description = {"Show the help of a command.", "Example: countersign help member revoke"},
    mixinStandardHelpOptions = true)
public final class HelpCommand implements Runnable {
  @SuppressWarnings("NullAway.Init") // Picocli injects it.
  @CommandLine.Spec
  private CommandSpec spec;

  @Parameters(paramLabel = "COMMAND", description = "The command and its subcommand, if any.")
  private List<String> names = List.of();

  @Override
  public void run() {
    CommandLine command = spec.root().commandLine();
    for (String name : names) {
      CommandLine child = command.getSubcommands().get(name);
      if (child == null) {
        throw new CommandLine.UnmatchedArgumentException(command, List.of(name));
      }
      command = child;
    }
    command.usage(command.getOut());
  }
}
