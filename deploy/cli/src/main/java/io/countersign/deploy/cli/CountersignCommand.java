package io.countersign.deploy.cli;

import io.countersign.deploy.cli.internal.admin.AdminCommands;
import io.countersign.deploy.cli.internal.audit.AuditCommands;
import io.countersign.deploy.cli.internal.ceremony.CeremonyCommands;
import io.countersign.deploy.cli.internal.ceremony.JoinCommand;
import io.countersign.deploy.cli.internal.demo.DemoCommand;
import io.countersign.deploy.cli.internal.help.VersionProvider;
import io.countersign.deploy.cli.internal.inbox.ApproveCommand;
import io.countersign.deploy.cli.internal.inbox.InboxCommand;
import io.countersign.deploy.cli.internal.inbox.RefuseCommand;
import io.countersign.deploy.cli.internal.inbox.WatchCommand;
import io.countersign.deploy.cli.internal.inbox.WithdrawCommand;
import io.countersign.deploy.cli.internal.node.NodeCommands;
import io.countersign.deploy.cli.internal.ring.DoctorCommand;
import io.countersign.deploy.cli.internal.ring.DownCommand;
import io.countersign.deploy.cli.internal.ring.RingCommand;
import io.countersign.deploy.cli.internal.ring.StatusCommand;
import io.countersign.deploy.cli.internal.ring.UpCommand;
import io.countersign.deploy.cli.internal.satellite.SatelliteCommands;
import io.countersign.deploy.cli.internal.sign.CancelCommand;
import io.countersign.deploy.cli.internal.sign.CombineCommand;
import io.countersign.deploy.cli.internal.sign.DownloadCommand;
import io.countersign.deploy.cli.internal.sign.KeyCommands;
import io.countersign.deploy.cli.internal.sign.SignCommand;
import io.countersign.deploy.cli.internal.sign.VerifyCommand;
import io.countersign.deploy.cli.internal.spi.CommandProviders;
import io.countersign.deploy.cli.internal.terminal.Arguments;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.cli.internal.token.TokenCommands;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command itself. */
@Command(
    name = "countersign",
    description = {
      "Sign with an RSA key that exists nowhere: any t of n devices, each with its people's yes.",
      "Begin with: countersign demo FILE"
    },
    mixinStandardHelpOptions = true,
    versionProvider = VersionProvider.class)
public final class CountersignCommand implements Runnable {
  private static final List<Class<?>> COMMANDS =
      List.of(
          DemoCommand.class,
          UpCommand.class,
          StatusCommand.class,
          DoctorCommand.class,
          SignCommand.class,
          DownloadCommand.class,
          CancelCommand.class,
          InboxCommand.class,
          ApproveCommand.class,
          RefuseCommand.class,
          WithdrawCommand.class,
          WatchCommand.class,
          VerifyCommand.class,
          CombineCommand.class,
          DownCommand.class,
          KeyCommands.class,
          TokenCommands.class,
          NodeCommands.class,
          AdminCommands.class,
          AuditCommands.class,
          SatelliteCommands.class,
          RingCommand.class,
          CeremonyCommands.class,
          JoinCommand.class);

  @SuppressWarnings("NullAway.Init") // Picocli sets it before anything runs.
  @CommandLine.Spec
  private CommandLine.Model.CommandSpec spec;

  /**
   * Carries a command out.
   *
   * @return the exit code; not 0 if a part of the result could not be written, unless its reader
   *     closed the pipe
   */
  public static int run(String... arguments) {
    int exit = commandLine(arguments).execute(arguments);
    if (exit == ExitCode.DONE.code() && Console.writeFailed() && !Console.isClosedPipe()) {
      Console.say("countersign: the result could not be written to standard output");
      return ExitCode.LOCAL.code();
    }
    return exit;
  }

  /**
   * A command line that parses and runs it.
   *
   * @param arguments as they were given: if they begin with a command's name, it has that command
   *     alone, since looking at all of them takes half a second
   */
  public static CommandLine commandLine(String... arguments) {
    FailureHandler failing = new FailureHandler();
    CommandLine line = new CommandLine(new CountersignCommand());
    List<Class<?>> named =
        arguments.length == 0 ? List.of() : COMMANDS.stream().filter(is(arguments[0])).toList();
    (named.isEmpty() ? COMMANDS : named).forEach(line::addSubcommand);
    if (named.isEmpty()) {
      CommandProviders.load().forEach(provider -> provider.commands().forEach(line::addSubcommand));
    }
    return line
        // A file may be called '@x'; what stands in it must not become options.
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionStrategy(
            parsed -> {
              Arguments.normalize(parsed);
              return new CommandLine.RunLast().execute(parsed);
            })
        .setExecutionExceptionHandler(failing)
        .setParameterExceptionHandler(failing);
  }

  private static Predicate<Class<?>> is(String name) {
    return command -> command.getAnnotation(Command.class).name().equals(name);
  }

  @Override
  public void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "name a command");
  }
}
