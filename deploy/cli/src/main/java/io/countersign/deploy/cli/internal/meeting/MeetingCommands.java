package io.countersign.deploy.cli.internal.meeting;

import io.countersign.admin.internal.meeting.Meeting;
import io.countersign.admin.internal.meeting.MeetingDate;
import io.countersign.admin.internal.meeting.MeetingEnd;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.FastPrimitives;
import java.io.IOException;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key meeting}: switches a ring of laptops on and off. */
@Command(
    name = "meeting",
    description = "Prepare and hold a meeting of a ring of laptops.",
    subcommands = {AgendaCheckCommand.class, AgendaSignCommand.class},
    mixinStandardHelpOptions = true)
public final class MeetingCommands {
  @Command(
      name = "start",
      description = {
        "Take part in a meeting with this laptop, until the meeting ends.",
        "The command asks for today's date, finds the other laptops, and compares their clocks. Once a"
            + " majority is present, it brings this laptop up to date and starts its nodes. Leave it"
            + " running, and sign in another terminal. Stopping it with Ctrl-C loses nothing.",
        "Example: countersign key meeting start",
        "Example: countersign key meeting start 192.0.2.7"
      },
      mixinStandardHelpOptions = true)
  int start(
      @Mixin RingOptions options,
      @Option(
              names = "--date",
              paramLabel = "YYYY-MM-DD",
              description =
                  "Today's date, from another source than this laptop's clock (default: ask).")
          Optional<String> date,
      @Parameters(
              paramLabel = "ADDRESS",
              arity = "0..*",
              description =
                  "The IP address of a laptop that has started. The first laptop needs none.")
          @Nullable List<String> others)
      throws IOException, InterruptedException {
    FastPrimitives.install();
    RingFolder folder = options.existing();
    MeetingDate.confirm(
        date.orElseGet(() -> askForDate(options)), Clock.system(ZoneId.systemDefault()));
    return exit(
        Meeting.attend(options.home(), folder, others == null ? List.of() : others, Console::say));
  }

  @Command(
      name = "end",
      description = {
        "End the meeting on all laptops, and say who has missed what.",
        "At a terminal, it first asks if something expires within a year. Each laptop then cancels"
            + " its open requests, catches up, and stops its nodes.",
        "It exits with 5 if a present laptop's coordinator has got no vote, or the minutes are unfinished."
      },
      mixinStandardHelpOptions = true)
  int end(@Mixin RingOptions options, @Mixin Confirmation confirmation)
      throws IOException, InterruptedException {
    RingFolder folder = options.existing();
    return exit(
        MeetingEnd.run(options.home(), folder, confirmation.advisory(options.isNonInteractive())));
  }

  private static int exit(boolean isRingSound) {
    return (isRingSound ? ExitCode.DONE : ExitCode.CANNOT_SUCCEED).code();
  }

  private static String askForDate(RingOptions options) {
    return Confirmation.systemTerminal()
        .filter(any -> !options.isNonInteractive())
        .map(terminal -> terminal.ask("Today's date, by a phone or a calendar (YYYY-MM-DD): "))
        .orElseThrow(() ->
            new CommandFailure(
                ExitCode.LOCAL, "nobody can be asked for today's date: give --date YYYY-MM-DD"));
  }
}
