package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.setup.CiLookup;
import io.countersign.admin.internal.setup.ImportedKeys;
import io.countersign.admin.internal.setup.ProjectFiles;
import io.countersign.admin.internal.setup.SetupReview;
import io.countersign.admin.internal.setup.SetupRun;
import io.countersign.admin.internal.setup.ceremony.CeremonyFailure;
import io.countersign.admin.internal.setup.ceremony.LocalSeats;
import io.countersign.admin.internal.setup.ceremony.Table;
import io.countersign.admin.internal.setup.ceremony.TablePlan;
import io.countersign.admin.internal.signing.openpgp.KeyDirectory;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.Records;
import io.countersign.deploy.ceremony.RoomScript;
import io.countersign.deploy.ceremony.internal.JoinLines;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.CardOptions;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.CeremonyResult;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.cli.internal.terminal.Shell;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign ring ceremony table}: the organizer's part of a ceremony between machines. */
@Command(
    name = "table",
    description = {
      "Run the relay (the table) of a ceremony between machines.",
      "The relay forwards messages and keeps the transcript. It learns no secret and"
          + " cannot alter a message, but it can abort the ceremony. If the plan names a"
          + " temporary administrator, give their --card.",
      "Given a ring file, the command makes the plan and prints what everybody reviews and runs."
          + " Repeating it resumes that ceremony. If the ceremony has stopped, its plan has"
          + " expired or the file has changed, it starts a new one.",
      "With a ring file from 'ring init' it then asks for the backups, the CI requester and the keys' public"
          + " files, in two rounds of approvals, and writes the directory to-commit beside the ring"
          + " file. If people take longer than --wait, it exits with 4, and goes on when it is repeated.",
      "For a ring of laptops, run it on the first holder's. It takes part as that laptop too.",
      "Example: countersign ring ceremony table ring.conf --card ada.card --seat operator"
    },
    mixinStandardHelpOptions = true)
final class CeremonyTableCommand implements Callable<Integer> {
  @Mixin private HomeOptions place = new HomeOptions();
  @Mixin private CardOptions card = new CardOptions();
  @Mixin private RosterOptions roster = new RosterOptions();

  @Parameters(
      paramLabel = "FILE",
      description = "A ring file, or the plan that all participants share.")
  private Path file = Path.of("");

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "Address on which the relay accepts participants (default: 0.0.0.0:7400).")
  private String listen = "0.0.0.0:7400";

  @Option(
      names = "--seat",
      split = ",",
      paramLabel = "NAME",
      description = "Also take part as this requester, whose keys then stay on this machine.")
  private List<String> seats = List.of();

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "1h",
      converter = DurationConverter.Seconds.class,
      description = "How long each round after the ceremony waits for approvals (default: 1h).")
  private Duration wait = Duration.ZERO;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Clock clock = Clock.systemUTC();
    Path home = place.home();
    Endpoint at = Endpoint.parse(listen);
    boolean isReviewed = PlanFile.isOfOneCeremony(file);
    TablePlan plans = new TablePlan(home, Table.socket(at), clock, Console::say);
    Plan fresh = PlanFile.read(file, clock);
    Optional<SetupBlock> setup = isReviewed ? Optional.empty() : SetupBlock.in(file);
    if (setup.isPresent() && plans.isFinished(fresh)) {
      return setUp(fresh, setup.get());
    }
    // If the ring's directory exists, the ceremony has ended, or is refused below.
    if (setup.isPresent() && Files.notExists(RingFolder.of(home, fresh.ring()).path())) {
      check(fresh, setup.get());
    }
    Plan plan = plans.of(file);
    // The set-up asks as the first requester, so that seat must be here.
    Stream<String> asking =
        setup.stream()
            .map(any -> plan.seats(Role.REQUESTER).get(0).name())
            .filter(one -> !seats.contains(one));
    List<String> named = Stream.concat(asking, seats.stream()).toList();
    List<Laptop> laptops = Laptop.in(plan);
    LocalSeats own =
        LocalSeats.named(
            plan, laptops.isEmpty() || !named.isEmpty() ? named : laptops.get(0).parties());
    ImportedKeys keys = ImportedKeys.read(file, plan, own.seats(), Console::say);
    List<String> review =
        setup.isPresent() ? new SetupReview(plan, setup.get()).lines() : List.of();
    Optional<Fault> fault =
        new Table(home, own, at, clock, Console::say)
            .run(
                new NamedCard(card, roster.isNonInteractive()),
                keys,
                roster::person,
                address -> invite(own, address, isReviewed, review));
    Console.say("transcript and certificates: " + Records.folder(home, plan));
    if (fault.isPresent() && !isReviewed) {
      Console.say("Remove the cause, and repeat this command: it starts a new ceremony.");
    }
    CeremonyFailure.requireNone(fault);
    keys.keep(home);
    if (setup.isPresent()) {
      return setUp(plan, setup.get());
    }
    if (!laptops.isEmpty()) {
      Console.say(CeremonyResult.FIRST_MEETING);
      return ExitCode.DONE.code();
    }
    CeremonyResult.advice(home, plan).forEach(Console::say);
    if (!seats.isEmpty()) {
      String where =
          Shell.line("--ring", plan.ring())
              + (place.isHomeChosen() ? " " + Shell.line("--home", home.toString()) : "");
      Console.say("Once every host reports that its nodes run: countersign status " + where);
      Console.say("Then ask for a signature: countersign sign FILE " + where);
    }
    return ExitCode.DONE.code();
  }

  private ProjectFiles files(SetupBlock setup) {
    return new ProjectFiles(file.resolveSibling(KeyDirectory.TO_COMMIT), setup);
  }

  private Path connection(Plan plan) {
    return file.resolveSibling(plan.ring() + ".connection");
  }

  private void check(Plan plan, SetupBlock setup) throws IOException, InterruptedException {
    new SetupReview(plan, setup).check();
    files(setup).requireFreeFor(Optional.empty());
    OutputFile.of(connection(plan).toString(), OutputFile.Existing.KEEP, List.of())
        .requireReplaceable(any -> false);
    if (setup.ci().isPresent()) {
      new CiLookup(Console::say).check(setup.ci().get());
    }
  }

  private int setUp(Plan plan, SetupBlock setup) throws IOException, InterruptedException {
    RingFolder folder = RingFolder.of(place.home(), plan.ring());
    return FailureHandler.exit(
            new SetupRun(
                    folder,
                    files(setup),
                    connection(plan),
                    Optional.empty(),
                    List.of(),
                    wait,
                    Console::say)
                .run())
        .code();
  }

  private static void invite(
      LocalSeats own, Endpoint table, boolean isReviewed, List<String> review) {
    Plan plan = own.plan();
    if (!isReviewed) {
      review.forEach(Console::say);
      RoomScript.review(plan).forEach(Console::say);
    }
    Console.say("Each participant runs, on its own machine, which must reach TCP " + table + ":");
    JoinLines.of(plan, plan.id(), Shell.quote(table.toString()), own.seats())
        .forEach(line -> Console.say("  " + line));
  }
}
