package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.DealingProcess;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.Records;
import io.countersign.deploy.ceremony.RoomScript;
import io.countersign.deploy.ceremony.TableRun;
import io.countersign.deploy.ceremony.TranscriptFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.StdinWatcher;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.engine.internal.SecretProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign ceremony}: from one reviewed file to a ring (M9 to M14). */
@Command(
    name = "ceremony",
    description = {
      "Make a ring from one reviewed file, with a transcript that anybody can check.",
      "Begin with: countersign ceremony plan FILE"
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
        "Check the file and print the numbered script for the room. All that is wrong is named.",
        "With --output also write the plan that all parties of one ceremony share."
      },
      mixinStandardHelpOptions = true)
  int plan(
      @Parameters(paramLabel = "FILE", description = "What the ring shall be, or a plan.")
          Path file,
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
        "Be the table of a ceremony between machines: pass messages on, keep the transcript.",
        "It learns no secret and can change nothing; it can end the ceremony.",
        "Example: countersign ceremony table ring.plan --listen 0.0.0.0:7400"
      },
      mixinStandardHelpOptions = true)
  int table(
      @Mixin HomeOptions place,
      @Parameters(paramLabel = "PLAN", description = "The plan that all parties share.") Path file,
      @Option(
              names = "--listen",
              required = true,
              paramLabel = "HOST:PORT",
              description = "Where parties call.")
          String listen)
      throws IOException, InterruptedException {
    Clock clock = Clock.systemUTC();
    Plan plan = PlanFile.readShared(file);
    CeremonyFolder folder = CeremonyFolder.of(place.home(), plan.ring());
    Endpoint at = Endpoint.parse(listen);
    Optional<Fault> fault;
    try (TableRun run =
        TableRun.begin(
            plan,
            folder,
            new InetSocketAddress(at.host(), at.port()),
            roster -> Console.say("the roster is " + String.join(" ", roster.words())),
            Console::say,
            clock)) {
      fault = run.await(new CompletableFuture<>());
      run.farewell();
      run.leave(place.home());
    }
    Console.say("transcript and certificates: " + Records.folder(place.home(), plan));
    CeremonyResult.require(fault);
    return ExitCode.DONE.code();
  }

  @Command(
      name = "status",
      description = "Say how far a ceremony has come, and for whom it waits.",
      mixinStandardHelpOptions = true)
  int status(@Mixin RingOptions options) throws IOException {
    CeremonyFolder folder = begun(options);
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
        "End a ceremony whose table is on this machine. Every party that hears it destroys what it"
            + " made.",
        "Where the table is elsewhere, clear up after parties that are installed; they stay. A device"
            + " that was",
        "to get further keys leaves their ceremony: without its word the ring does not get them."
      },
      mixinStandardHelpOptions = true)
  int abort(
      @Mixin RingOptions options,
      @Option(
              names = "--reason",
              paramLabel = "TEXT",
              defaultValue = "its person ended it",
              description = "Told to all parties, and kept in the transcript.")
          String reason)
      throws IOException, InterruptedException {
    CeremonyFolder folder = begun(options);
    boolean ended = TableRun.abort(options.home(), folder, reason, Console::say, Clock.systemUTC());
    Console.say(
        ended
            ? "the ceremony of ring " + options.ring() + " is over"
            : "it goes on, for its table is not running here: end it where that is, or start the"
                + " table again with countersign ceremony table; all parties hear it then");
    return ExitCode.DONE.code();
  }

  private static CeremonyFolder begun(RingOptions options) throws IOException {
    CeremonyFolder folder = CeremonyFolder.of(options.home(), options.ring());
    if (folder.known().isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "no ceremony of ring " + options.ring() + " is under way in " + options.home());
    }
    return folder;
  }

  @Command(
      name = "deal",
      hidden = true,
      description = "Deal the keys of a ceremony for the seat that started this, then end.",
      mixinStandardHelpOptions = true)
  int deal(
      @Mixin RingOptions options,
      @Option(names = "--seat", required = true, paramLabel = "NAME", description = "The lead.")
          String lead)
      throws IOException, InterruptedException {
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    String task = input.readLine();
    if (task == null) {
      throw new CommandFailure(ExitCode.LOCAL, "no task came: only a seat's process starts this");
    }
    StdinWatcher.haltAtEnd(input);
    SecretProcess.protect().forEach(warning -> Console.say("warning: " + warning));
    CeremonyFolder folder = begun(options);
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
