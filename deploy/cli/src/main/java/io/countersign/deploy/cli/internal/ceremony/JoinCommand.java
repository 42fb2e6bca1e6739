package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.deploy.ceremony.BroughtKeys;
import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.DealingProcess;
import io.countersign.deploy.ceremony.ExistingKey;
import io.countersign.deploy.ceremony.Person;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.SeatProcess;
import io.countersign.deploy.ceremony.TypedAnswer;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.FastPrimitives;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign join}: takes part in a ceremony from a party's own machine. */
@Command(
    name = "join",
    description = {
      "Take part in a ceremony from this machine.",
      "The command generates the party's keys here, shows the roster's fingerprint for"
          + " confirmation, and runs until the ring is created. After an interruption, run the"
          + " same command to resume.",
      "Example: countersign join ring.plan --seat amber --table 192.0.2.7:7400",
      "Exit codes: 0 the party is installed; 1 usage or local error; 3 a person stopped"
          + " the ceremony; 6 a party violated the protocol and is named."
    },
    mixinStandardHelpOptions = true)
public final class JoinCommand implements Callable<Integer> {
  @Mixin private HomeOptions place = new HomeOptions();
  @Mixin private RosterOptions roster = new RosterOptions();

  @Parameters(
      paramLabel = "PLAN",
      description = "The plan that 'countersign ceremony plan FILE --output PLAN' wrote for all.")
  private Path file = Path.of("");

  @Option(
      names = "--seat",
      required = true,
      split = ",",
      paramLabel = "NAME",
      description =
          "The party to act as. Several parties, separated by commas, share this process.")
  private List<String> names = List.of();

  @Option(
      names = "--table",
      required = true,
      paramLabel = "HOST:PORT",
      description = "Address of the relay ('countersign ceremony table').")
  private String table = "";

  @Option(
      names = "--made",
      paramLabel = "DIR",
      description =
          "Use manufacturer-certified keys from DIR instead of new ones: DEVICE.pem,"
              + " DEVICE.made.pem, AGENT.p12 and AGENT.pin.")
  private Optional<Path> made = Optional.empty();

  @Option(
      names = "--until-input-ends",
      description =
          "Read the roster confirmation from standard input without a prompt, and exit when"
              + " the input ends. For use by a parent process.")
  private boolean untilInputEnds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    FastPrimitives.install();
    Clock clock = Clock.systemUTC();
    Plan plan = PlanFile.readShared(file);
    List<Plan.Seat> seats = names.stream().map(name -> seat(plan, name)).toList();
    if (names.contains(plan.lead()) && !untilInputEnds) {
      ExistingKey.require(plan);
    }
    CeremonyFolder folder = CeremonyFolder.of(place.home(), plan.ring());
    folder.begin(plan);
    if (made.isPresent()) {
      new BroughtKeys(made.get()).give(folder, plan, seats);
    }
    Optional<Fault> fault;
    try (SeatProcess process =
        new SeatProcess(
            plan,
            folder,
            untilInputEnds ? program() : roster.person(),
            new DealingProcess(place.home(), plan.ring()),
            Console::say,
            clock)) {
      fault = process.run(seats, Endpoint.parse(table));
    }
    if (untilInputEnds) {
      return ExitCode.DONE.code(); // The parent process knows the outcome and cleans up.
    }
    folder.leave(seats);
    CeremonyResult.require(fault);
    return ExitCode.DONE.code();
  }

  private static Plan.Seat seat(Plan plan, String name) {
    return plan.seat(name)
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.LOCAL,
                    "the plan has no party '"
                        + name
                        + "'; it has "
                        + plan.seats().stream().map(Plan.Seat::name).toList()));
  }

  private static Person program() {
    return TypedAnswer.from(
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
        roster -> {},
        () -> Runtime.getRuntime().halt(ExitCode.LOCAL.code()));
  }
}
