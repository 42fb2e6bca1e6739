package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.admin.internal.setup.SetupReview;
import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.DealingProcess;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.RoomScript;
import io.countersign.deploy.ceremony.TableRun;
import io.countersign.deploy.ceremony.TranscriptFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Shell;
import io.countersign.deploy.cli.internal.terminal.StdinWatcher;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.engine.internal.SecretProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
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
      CeremonyTableCommand.class,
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
    Optional<SetupBlock> setup =
        PlanFile.isOfOneCeremony(file) ? Optional.empty() : SetupBlock.in(file);
    if (setup.isPresent()) {
      try {
        new SetupReview(plan, setup.get()).check();
      } catch (NoSuchFileException e) {
        // A site may read the ring file for its firewall rules, without the published key.
        Console.say("warning: " + e.getFile() + " is missing, and 'ring ceremony table' needs it");
      }
    }
    if (output.isPresent()) {
      PlanOutput.write(plan, output.get(), file, List.of());
    } else {
      boolean written = PlanFile.isOfOneCeremony(file);
      RoomScript.of(plan, written, written ? Shell.quote(file.toString()) : "ring.plan", List.of())
          .forEach(Console::print);
    }
    return ExitCode.DONE.code();
  }

  @Command(
      name = "status",
      description = "Show a ceremony's progress and whom it is waiting for.",
      mixinStandardHelpOptions = true)
  int status(@Mixin RingOptions options) throws IOException {
    CeremonyFolder folder = options.ceremony();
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
      @Mixin Confirmation confirmation,
      @Option(
              names = "--reason",
              paramLabel = "TEXT",
              defaultValue = "its person ended it",
              description =
                  "The reason, which is sent to all participants and kept in the transcript.")
          String reason)
      throws IOException, InterruptedException {
    CeremonyFolder folder = options.ceremony();
    confirmation.require(
        List.of(
            "The ceremony of ring %s cannot be resumed after an abort, and what it has generated is destroyed."
                .formatted(options.ring())),
        options.isNonInteractive());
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
    CeremonyFolder folder = options.ceremony();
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
