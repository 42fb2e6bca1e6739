package io.countersign.deploy.cli;

import io.countersign.deploy.cli.internal.help.CommandTree;
import io.countersign.deploy.cli.internal.terminal.Arguments;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The root of the command line. It assembles the subcommands and sets the parsing rules that they
 * share.
 */
@Command(
    name = "countersign",
    description = {
      "Sign with an RSA or Ed25519 key that is split among n devices. Any t of them can sign, each only with its approvers' consent.",
      "To try it, run: countersign demo FILE"
    },
    mixinStandardHelpOptions = true)
public final class CountersignCommand implements Runnable {
  @SuppressWarnings("NullAway.Init") // Picocli injects it.
  @CommandLine.Spec
  private CommandLine.Model.CommandSpec spec;

  /**
   * Runs a command.
   *
   * @return the exit code; not 0 if a part of the result could not be written, unless its reader
   *     closed the pipe
   */
  public static int run(String... arguments) {
    return Console.checked(commandLine(arguments).execute(arguments));
  }

  /**
   * Builds the picocli command line.
   *
   * @param arguments if they start with a built-in command's name, only that command is loaded,
   *     because loading all of them takes most of a second. The list of commands needs none
   */
  public static CommandLine commandLine(String... arguments) {
    FailureHandler failing = new FailureHandler();
    CommandLine line = new CommandLine(new CountersignCommand());
    CommandTree.addTo(line, List.of(arguments));
    return line
        // A file may be named '@x', and its content must not be read as options.
        .setExpandAtFiles(false)
        // Picocli's own converter drops the cause of a failure.
        .registerConverter(Path.class, Path::of)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionStrategy(parsed -> {
          Arguments.normalize(parsed);
          Optional<Integer> exit =
              RootLine.isPossible() ? new RootLine(parsed).run() : Optional.empty();
          return exit.orElseGet(() -> new CommandLine.RunLast().execute(parsed));
        })
        .setExecutionExceptionHandler(failing)
        .setParameterExceptionHandler(failing);
  }

  @Override
  public void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "name a command");
  }
}
