package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.admin.internal.ceremony.AdministratorCard;
import io.countersign.admin.internal.ceremony.Ceremonies;
import io.countersign.admin.internal.change.CeremonyFailure;
import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.DealingProcess;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.Records;
import io.countersign.deploy.ceremony.RoomScript;
import io.countersign.deploy.ceremony.TableRun;
import io.countersign.deploy.ceremony.TranscriptFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.CardOptions;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.CeremonyResult;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Shell;
import io.countersign.deploy.cli.internal.terminal.StdinWatcher;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.engine.internal.SecretProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign ring ceremony}: the commands that create a ring from a reviewed description.
 */
@Command(
    name = "ceremony",
    description = {
      "Create a ring from a reviewed plan, with a transcript.",
      "Anyone can verify the transcript afterwards. See docs/setup/ceremony.md.",
      "Example: countersign ring ceremony plan ring.conf"
    },
    mixinStandardHelpOptions = true,
    subcommands = {
      CeremonyRehearseCommand.class,
      CeremonyResumeCommand.class,
      CeremonyRunCommand.class,
      CeremonyVerifyCommand.class
    })
public final class CeremonyCommands {
  @Command(
      name = "plan",
      description = {
        "Check a ring file and print the ceremony's steps.",
        "Every problem in the file is reported. With --output, the command also writes the"
            + " plan that all participants of the ceremony share."
      },
      mixinStandardHelpOptions = true)
  int plan(
      @Parameters(paramLabel = "FILE", description = "A ring file or a plan.") Path file,
      @Option(names = "--output", paramLabel = "PLAN", description = "Where to write the plan.")
          Optional<Path> output)
      throws IOException, InterruptedException {
    Plan plan = PlanFile.read(file, Clock.systemUTC());
    if (output.isPresent()) {
      PlanOutput.write(plan, output.get(), file);
    } else {
      RoomScript.of(plan, PlanFile.isOfOneCeremony(file)).forEach(Console::print);
    }
    return ExitCode.DONE.code();
  }

  @Command(
      name = "table",
      description = {
        "Run the relay (the table) of a ceremony between machines.",
        "The relay forwards messages and keeps the transcript. It learns no secret and"
            + " cannot alter a message, but it can abort the ceremony. If the plan names a"
            + " temporary administrator, give their --card.",
        "Example: countersign ring ceremony table ring.plan --listen 0.0.0.0:7400"
      },
      mixinStandardHelpOptions = true)
  int table(
      @Mixin HomeOptions place,
      @Parameters(paramLabel = "PLAN", description = "The plan that all participants share.")
          Path file,
      @Option(
              names = "--listen",
              required = true,
              paramLabel = "HOST:PORT",
              description = "Address on which the relay accepts participants.")
          String listen,
      @Mixin CardOptions card,
      @Option(names = "--non-interactive", description = "Never prompt for the card's PIN.")
          boolean nonInteractive)
      throws IOException, InterruptedException {
    Clock clock = Clock.systemUTC();
    Plan plan = PlanFile.readShared(file);
    CeremonyFolder folder = CeremonyFolder.of(place.home(), plan.ring());
    Endpoint at = Endpoint.parse(listen);
    Optional<Fault> fault;
    try (AdministratorCard administrator =
            AdministratorCard.unlock(
                plan, folder, new NamedCard(card, nonInteractive), clock.instant());
        TableRun run =
            TableRun.begin(
                plan,
                administrator.signer(),
                folder,
                new InetSocketAddress(at.host(), at.port()),
                roster -> Console.say("the roster is " + String.join(" ", roster.words())),
                Console::say,
                clock)) {
      Console.say("Each participant runs, on its own machine:");
      RoomScript.joinCommands(plan, Shell.quote(reachable(at, run.port())))
          .forEach(line -> Console.say("  " + line));
      fault = run.await(new CompletableFuture<>());
      run.farewell();
      run.leave(place.home());
    }
    Console.say("transcript and certificates: " + Records.folder(place.home(), plan));
    CeremonyFailure.requireNone(fault);
    CeremonyResult.advice(place.home(), plan).forEach(Console::say);
    return ExitCode.DONE.code();
  }

  /**
   * Returns the table's address for parties: this machine's name if it listens on all addresses.
   */
  private static String reachable(Endpoint listen, int port) {
    if (!Set.of("0.0.0.0", "::", "[::]").contains(listen.host())) {
      return new Endpoint(listen.host(), port).toString();
    }
    try {
      return InetAddress.getLocalHost().getCanonicalHostName() + ":" + port;
    } catch (UnknownHostException nameless) {
      return "TABLE:" + port;
    }
  }

  @Command(
      name = "status",
      description = "Show a ceremony's progress and whom it is waiting for.",
      mixinStandardHelpOptions = true)
  int status(@Mixin RingOptions options) throws IOException {
    CeremonyFolder folder = Ceremonies.begun(options.home(), options.ring());
    TranscriptCheck.Report report =
        TranscriptFile.read(folder.transcript(), /* whole= */ false).check();
    if (options.json()) {
      Console.json(CeremonyVerifyCommand.json(report));
    } else {
      CeremonyVerifyCommand.lines(report).forEach(Console::print);
    }
    return ExitCode.DONE.code();
  }

  @Command(
      name = "abort",
      description = {
        "Abort a ceremony.",
        "If the relay is on this machine, every participant that receives the abort destroys what"
            + " it generated.",
        "If the relay is elsewhere, the command cleans up after participants that are already"
            + " installed, and they stay installed. A device that was to receive additional keys"
            + " leaves that ceremony, and without its confirmation the ring does not get the keys."
      },
      mixinStandardHelpOptions = true)
  int abort(
      @Mixin RingOptions options,
      @Option(
              names = "--reason",
              paramLabel = "TEXT",
              defaultValue = "its person ended it",
              description =
                  "The reason, which is sent to all participants and kept in the transcript.")
          String reason)
      throws IOException, InterruptedException {
    CeremonyFolder folder = Ceremonies.begun(options.home(), options.ring());
    boolean ended = TableRun.abort(options.home(), folder, reason, Console::say, Clock.systemUTC());
    Console.say(
        ended
            ? "the ceremony of ring " + options.ring() + " is aborted"
            : "the ceremony continues, because its relay is not running here: abort it there, or"
                + " start the relay again with 'countersign ring ceremony table', which then notifies"
                + " all participants");
    return ExitCode.DONE.code();
  }

  @Command(
      name = "deal",
      hidden = true,
      description = "Generate and split a ceremony's keys for the parent process.",
      mixinStandardHelpOptions = true)
  int deal(
      @Mixin RingOptions options,
      @Option(
              names = "--seat",
              required = true,
              paramLabel = "NAME",
              description = "The lead device.")
          String lead)
      throws IOException, InterruptedException {
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    String task = input.readLine();
    if (task == null) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "no task on standard input: only 'countersign ring join' runs this command");
    }
    StdinWatcher.haltAtEnd(input);
    SecretProcess.protect().forEach(warning -> Console.say("warning: " + warning));
    CeremonyFolder folder = Ceremonies.begun(options.home(), options.ring());
    Console.bytes(
        DealingProcess.run(
            folder.known().orElseThrow(),
            folder,
            lead,
            task.getBytes(StandardCharsets.UTF_8),
            Console::say));
    return ExitCode.DONE.code();
  }
}
