package io.countersign.deploy.cli;

import io.countersign.deploy.cli.internal.admin.AdminCommands;
import io.countersign.deploy.cli.internal.agent.AgentCommands;
import io.countersign.deploy.cli.internal.audit.AuditCommands;
import io.countersign.deploy.cli.internal.backup.BackupCommand;
import io.countersign.deploy.cli.internal.backup.RestoreCommand;
import io.countersign.deploy.cli.internal.ca.CaCommands;
import io.countersign.deploy.cli.internal.call.DoCommand;
import io.countersign.deploy.cli.internal.card.CardCommands;
import io.countersign.deploy.cli.internal.ceremony.CeremonyCommands;
import io.countersign.deploy.cli.internal.ceremony.JoinCommand;
import io.countersign.deploy.cli.internal.console.ConsoleCommand;
import io.countersign.deploy.cli.internal.demo.DemoCommand;
import io.countersign.deploy.cli.internal.grant.GrantCommand;
import io.countersign.deploy.cli.internal.help.CompletionCommand;
import io.countersign.deploy.cli.internal.help.HelpCommand;
import io.countersign.deploy.cli.internal.help.HelpLayout;
import io.countersign.deploy.cli.internal.help.ManPagesCommand;
import io.countersign.deploy.cli.internal.inbox.ApproveCommand;
import io.countersign.deploy.cli.internal.inbox.ConnectionCommand;
import io.countersign.deploy.cli.internal.inbox.InboxCommand;
import io.countersign.deploy.cli.internal.inbox.RefuseCommand;
import io.countersign.deploy.cli.internal.inbox.RehearseCommand;
import io.countersign.deploy.cli.internal.inbox.WatchCommand;
import io.countersign.deploy.cli.internal.inbox.WithdrawCommand;
import io.countersign.deploy.cli.internal.install.FetchCommand;
import io.countersign.deploy.cli.internal.install.InstallCommand;
import io.countersign.deploy.cli.internal.node.NodeCommands;
import io.countersign.deploy.cli.internal.pkcs11.Pkcs11Commands;
import io.countersign.deploy.cli.internal.release.ReleaseCommand;
import io.countersign.deploy.cli.internal.ring.DoctorCommand;
import io.countersign.deploy.cli.internal.ring.DownCommand;
import io.countersign.deploy.cli.internal.ring.RingCommand;
import io.countersign.deploy.cli.internal.ring.StatusCommand;
import io.countersign.deploy.cli.internal.ring.UpCommand;
import io.countersign.deploy.cli.internal.satellite.SatelliteCommands;
import io.countersign.deploy.cli.internal.service.ServiceCommands;
import io.countersign.deploy.cli.internal.servicepolicy.PolicyCommands;
import io.countersign.deploy.cli.internal.sign.CancelCommand;
import io.countersign.deploy.cli.internal.sign.CombineCommand;
import io.countersign.deploy.cli.internal.sign.DownloadCommand;
import io.countersign.deploy.cli.internal.sign.KeyCommands;
import io.countersign.deploy.cli.internal.sign.SignCommand;
import io.countersign.deploy.cli.internal.sign.VerifyCommand;
import io.countersign.deploy.cli.internal.spi.CommandProvider;
import io.countersign.deploy.cli.internal.spi.CommandProviders;
import io.countersign.deploy.cli.internal.terminal.Arguments;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.cli.internal.timestamp.TimestampCommands;
import io.countersign.deploy.cli.internal.token.TokenCommands;
import io.countersign.deploy.cli.internal.unlock.UnlockCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The root of the command line. It assembles the subcommands and sets the parsing rules that they
 * share.
 */
@Command(
    name = "countersign",
    description = {
      "Sign with an RSA key that is split among n devices. Any t of them can sign, each"
          + " only with its approvers' consent.",
      "To try it, run: countersign demo FILE"
    },
    mixinStandardHelpOptions = true)
public final class CountersignCommand implements Runnable {
  /** Top-level commands that the help lists under one heading. */
  private record Group(String heading, List<Class<?>> commands) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group(
              "Get started",
              List.of(
                  DemoCommand.class,
                  UpCommand.class,
                  StatusCommand.class,
                  DoctorCommand.class,
                  RehearseCommand.class,
                  DownCommand.class)),
          new Group(
              "Sign and verify",
              List.of(
                  SignCommand.class,
                  DownloadCommand.class,
                  CancelCommand.class,
                  WatchCommand.class,
                  VerifyCommand.class,
                  DoCommand.class,
                  GrantCommand.class,
                  CombineCommand.class,
                  CaCommands.class,
                  Pkcs11Commands.class,
                  KeyCommands.class)),
          new Group(
              "Release software",
              List.of(ReleaseCommand.class, FetchCommand.class, InstallCommand.class)),
          new Group(
              "Approve",
              List.of(
                  InboxCommand.class,
                  ConsoleCommand.class,
                  ApproveCommand.class,
                  UnlockCommand.class,
                  CardCommands.class,
                  RefuseCommand.class,
                  WithdrawCommand.class,
                  ConnectionCommand.class)),
          new Group(
              "Create a ring",
              List.of(CeremonyCommands.class, JoinCommand.class, RingCommand.class)),
          new Group(
              "Operate a ring",
              List.of(
                  AdminCommands.class,
                  ServiceCommands.class,
                  BackupCommand.class,
                  RestoreCommand.class,
                  NodeCommands.class,
                  AgentCommands.class,
                  TokenCommands.class,
                  PolicyCommands.class,
                  TimestampCommands.class,
                  SatelliteCommands.class,
                  AuditCommands.class)));

  /** Commands that describe the others, and therefore need all of them loaded. */
  private static final Group HELP =
      new Group(
          "Get help", List.of(HelpCommand.class, CompletionCommand.class, ManPagesCommand.class));

  /** Command lines that print the version or the list of commands. */
  private static final List<List<String>> ABOUT_ROOT =
      List.of(
          List.of("--version"), List.of("-V"), List.of("--help"), List.of("-h"), List.of("help"));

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
    commandsFor(List.of(arguments)).forEach(line::addSubcommand);
    HelpLayout.apply(line, CountersignCommand::byHeading);
    return line
        // A file may be named '@x', and its content must not be read as options.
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

  /** Returns the commands that these arguments can reach, or all if that is not obvious. */
  private static List<Class<?>> commandsFor(List<String> arguments) {
    if (ABOUT_ROOT.contains(arguments)) {
      return List.of(HelpCommand.class);
    }
    String word = arguments.isEmpty() ? "" : arguments.get(0);
    for (Group group : GROUPS) {
      for (Class<?> command : group.commands()) {
        if (name(command).equals(word)) {
          return List.of(command);
        }
      }
    }
    return byHeading().values().stream().flatMap(List::stream).toList();
  }

  private static Map<String, List<Class<?>>> byHeading() {
    Map<String, List<Class<?>>> all = new LinkedHashMap<>();
    GROUPS.forEach(group -> all.put(group.heading(), group.commands()));
    for (CommandProvider provider : CommandProviders.load()) {
      all.put(provider.heading(), provider.commands());
    }
    all.put(HELP.heading(), HELP.commands());
    return all;
  }

  private static String name(Class<?> command) {
    return command.getAnnotation(Command.class).name();
  }

  @Override
  public void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "name a command");
  }
}
