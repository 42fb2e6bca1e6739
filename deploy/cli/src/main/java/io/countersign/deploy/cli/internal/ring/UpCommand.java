package io.countersign.deploy.cli.internal.ring;

import io.countersign.admin.internal.changes.ImportedCertificates;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.hosts.ring.OtherMachines;
import io.countersign.admin.internal.hosts.ring.Readiness;
import io.countersign.admin.internal.hosts.ring.RingCreation;
import io.countersign.admin.internal.hosts.ring.RingStart;
import io.countersign.admin.internal.hosts.ring.RingWarnings;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.setup.ProjectFiles;
import io.countersign.admin.internal.setup.SetupRun;
import io.countersign.admin.internal.setup.TrialSetup;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.admin.ExpiryNotice;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RecordVersionOption;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.SetupOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.cli.internal.terminal.Stages;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.SupervisionException;
import io.countersign.deploy.local.TrialCards;
import io.countersign.deploy.local.internal.ErasingNotice;
import io.countersign.deploy.local.internal.SharedProcess;
import io.countersign.protocol.engine.FastPrimitives;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code countersign up}: creates the local ring if necessary, starts its supervisor and waits for
 * the nodes.
 */
@Command(
    name = "up",
    description = {
      "Start the local ring, creating it if necessary.",
      "The nodes run in the background, and repeating the command is safe. By default,"
          + " devices sign only while they hear two of three heartbeat sources.",
      "A node that fails in a way that a restart cannot fix is reported and left down."
          + " Retry it with 'countersign node start NAME', or with down and up.",
      "A new ring has three devices, and three people with trial cards, which lock its keys. It"
          + " signs only what two of them have compared. With --formats, the command also writes a"
          + " signing list, a connection file and the public keys into the working directory.",
      "Example: countersign up --formats openpgp",
      "Example: countersign up --machines && countersign sign FILE",
      "Exit codes: 0 this machine's nodes are up; 1 local error; 2 a node failed or was not up in"
          + " time (the others keep starting); 4 a step waits for approval."
    },
    mixinStandardHelpOptions = true)
public final class UpCommand implements Callable<Integer> {
  /** The options that apply only to a new ring. */
  private static final List<String> SHAPE =
      List.of(
          "--bits",
          "--type",
          "--no-dealer",
          "--threshold",
          "--devices",
          "--heartbeat-sources",
          "--satellites",
          "--disarm-after",
          "--erase-after",
          "--split",
          "--coordinators",
          "--machines",
          "--unattended",
          "--unlock",
          "--people");

  @SuppressWarnings("NullAway.Init") // Picocli injects it.
  @CommandLine.Spec
  private CommandLine.Model.CommandSpec spec;

  @Mixin private RingOptions options = new RingOptions();
  @Mixin private SetupOptions releases = new SetupOptions();
  @Mixin private NewRingOptions shape = new NewRingOptions();
  @Mixin private KeySourceOptions keys = new KeySourceOptions();
  @Mixin RecordVersionOption version = new RecordVersionOption();
  @Mixin private PeopleOptions people = new PeopleOptions();

  @Mixin private CompilerOptions compiling = new CompilerOptions();

  @Mixin private Stages.Options progress = new Stages.Options();

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "3m",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for all nodes (default: 3m; a bare number is seconds).")
  private Duration wait = Duration.ZERO;

  @Option(
      names = "--service",
      description =
          "Add a crypto service with embedded storage and an example policy, unless there is one.")
  private boolean service;

  @Option(
      names = "--acme",
      description = "Add a trial root CA and an issuing key for 'serve acme', unless they exist.")
  private boolean acme;

  @Option(
      names = "--one-process",
      description =
          "Run all nodes in one process, which starts faster and needs less memory. Only for trial rings: that process holds every share.")
  private boolean oneProcess;

  @Option(
      names = "--type",
      paramLabel = "rsa|ed25519",
      description =
          "Type of each key that has the choice (default: rsa for raw signatures, else ed25519).")
  private Optional<String> type = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    FastPrimitives.install();
    try (Stages stages = progress.open()) {
      return run(stages);
    }
  }

  private int run(Stages stages) throws IOException, InterruptedException {
    RingFolder ring = options.folder();
    if (RingHome.isLaptop(ring)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "a ring of laptops runs only in a meeting: run 'countersign key meeting start'");
    }
    if (releases.describeARelease()) {
      people.require();
    }
    RingCreation creation =
        shape.creation(
            options,
            keys,
            people,
            (keyType, bits) -> releases.keys(LocalPlan.MAIN, keyType, bits),
            type.map(KeyType::parse),
            spec.commandLine().getParseResult(),
            stages);
    Optional<ProjectFiles> project = project(ring);
    boolean created = creation.runIfMissing();
    if (!created) {
      ignored(options.ring(), spec.commandLine().getParseResult()).ifPresent(Console::say);
    }
    LocalRing local = new LocalRing(ring);
    boolean started = start(local);
    stages.begin(
        started
            ? "starting " + ring.nodeNames().size() + " nodes of ring " + options.ring()
            : "ring " + options.ring() + " is running already");
    if (!started && spec.commandLine().getParseResult().hasMatchedOption("--compilers")) {
      Console.say(
          "--compilers applies only when the ring starts: run countersign down, then up again");
    }
    try (Session session = Session.open(ring)) {
      RingWarnings.unguarded(session.ring()).ifPresent(Console::say);
      RingWarnings.unattended(session.ring()).ifPresent(Console::say);
      ErasingNotice.lines(session.ring(), ring).forEach(Console::say);
      ExpiryNotice.print(session, ring);
      Optional<TrialSetup> trial =
          Optional.of(TrialCards.of(options.home(), options.ring()))
              .filter(
                  cards -> people.settings().getsTrialCards() && cards.approveIn(session.ring()))
              .map(cards -> new TrialSetup(cards, options.home().resolve("connections")));
      // An earlier run may have been stopped before it wrote the cards' connection file.
      PeopleOptions.Introduction next =
          created || (trial.isPresent() && Files.notExists(PeopleOptions.connection(options)))
              ? people.introduce(session, options, project.isPresent())
              : PeopleOptions.Introduction.NONE;

      OtherMachines others = OtherMachines.of(ring, session.ring());
      Readiness readiness = new Readiness(session.api()::status, stages::detail, others);
      StatusView status;
      try {
        status = new RingStart(ring, Console::say).await(readiness::await, wait);
      } catch (IOException | RuntimeException e) {
        next.cards().forEach(Console::say); // The ring exists by now, so no later run prints them.
        throw e;
      }
      stages.finish();
      Console.say("ring " + options.ring() + " is up");
      Optional<String> shared = SharedProcess.notice(ring);
      shared.ifPresent(Console::say);
      if (oneProcess && !started && shared.isEmpty()) {
        Console.say(
            "--one-process applies only when the ring starts: run countersign down, then up again");
      }
      List<String> elsewhere = others.missing(status);
      if (!elsewhere.isEmpty()) {
        Console.say(OtherMachines.advice(elsewhere));
      }
      if (created) {
        ImportedCertificates.send(
            session, session.ring().keys().stream().map(Ring.KeySet::name).toList(), Console::say);
      }
      int exit = ExitCode.DONE.code();
      if (project.isPresent()) {
        next.cards().forEach(Console::say);
        exit = setUp(project.get(), trial, next.commands());
      } else {
        next.print();
      }
      TrialAdditions additions = new TrialAdditions(options, trial, created, wait);
      if (exit == ExitCode.DONE.code()) {
        exit = additions.provideService(service);
      }
      if (acme && exit == ExitCode.DONE.code()) {
        exit = additions.provideCa();
      }
      if (options.json()) {
        Console.json(status);
      }
      return exit;
    }
  }

  /** Returns the files that the set-up is to write into the working directory, if any. */
  private Optional<ProjectFiles> project(RingFolder ring) throws IOException, InterruptedException {
    if (!releases.describeARelease()) {
      return Optional.empty();
    }
    ProjectFiles files =
        new ProjectFiles(
            Path.of("."),
            releases.setup(
                options.ring(), List.of(), Optional.empty(), SetupOptions.Questions.NONE));
    if (!ring.exists()) {
      files.requireFreeFor(Optional.empty());
    }
    return Optional.of(files);
  }

  private int setUp(ProjectFiles files, Optional<TrialSetup> trial, List<String> trying)
      throws IOException, InterruptedException {
    return FailureHandler.exit(
            new SetupRun(
                    options.folder(),
                    files,
                    PeopleOptions.connection(options),
                    trial,
                    trying,
                    wait,
                    Console::say)
                .run())
        .code();
  }

  /** Returns a notice that lists the given options that apply only to a new ring. */
  static Optional<String> ignored(String ring, CommandLine.ParseResult parsed) {
    List<String> ignored = SHAPE.stream().filter(parsed::hasMatchedOption).toList();
    if (ignored.isEmpty()) {
      return Optional.empty();
    }
    String are = ignored.size() == 1 ? " is" : " are";
    boolean ofGuards = ignored.contains("--disarm-after") || ignored.contains("--erase-after");
    return Optional.of(
        "ring "
            + ring
            + " exists: "
            + String.join(", ", ignored)
            + are
            + " only for a new ring"
            + (ofGuards ? "; 'countersign device guard' changes the guards of this one" : ""));
  }

  private boolean start(LocalRing local) throws IOException, InterruptedException {
    try {
      return oneProcess
          ? local.startInOneProcess(options.home(), options.ring(), compiling.compilers())
          : local.startSupervisor(options.home(), options.ring(), compiling.compilers());
    } catch (SupervisionException e) {
      throw new CommandFailure(ExitCode.LOCAL, String.valueOf(e.getMessage()));
    }
  }
}
