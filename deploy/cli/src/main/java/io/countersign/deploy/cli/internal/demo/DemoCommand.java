package io.countersign.deploy.cli.internal.demo;

import io.countersign.admin.internal.hosts.ring.Readiness;
import io.countersign.admin.internal.hosts.ring.TemporaryRing;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.ring.NewRingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Stages;
import io.countersign.deploy.cluster.internal.QuietStart;
import io.countersign.deploy.local.Compilers;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.deploy.local.Supervisor;
import io.countersign.deploy.local.internal.CeremonyEngine;
import io.countersign.deploy.local.internal.SharedProcess;
import io.countersign.protocol.engine.FastPrimitives;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Sodium;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign demo}: creates a temporary ring, signs with it, kills devices and removes it.
 */
@Command(
    name = "demo",
    description = {
      "Sign a file with a temporary ring, to see how it works.",
      "The demo starts a ring, signs FILE in parallel and serial"
          + " mode, and signs again after killing devices. It leaves only FILE.sig and"
          + " FILE.public.pem. The devices that it kills are separate processes; the other nodes share one.",
      "Example: countersign demo README.md",
      "Example: countersign demo README.md --console",
      "Exit codes: 0 every step worked; 1 local error; 2 a step failed; 3 you refused in the console."
    },
    mixinStandardHelpOptions = true)
public final class DemoCommand implements Callable<Integer> {
  private static final String RING = "demo";
  private static final Duration START = Duration.ofMinutes(3);

  @Parameters(paramLabel = "FILE", description = "The file to sign.")
  private String file = "";

  @Mixin private NewRingOptions shape = new NewRingOptions();

  @Mixin private Stages.Options progress = new Stages.Options();

  @Option(names = "--force", description = "Replace FILE.sig and FILE.public.pem.")
  private boolean force;

  @Option(
      names = "--console",
      description = "Approve FILE yourself, in a browser on this machine. No device is killed.")
  private boolean console;

  @Option(
      names = "--type",
      paramLabel = "rsa|ed25519",
      description = "The type of the key that signs FILE (default: rsa).")
  private String type = "rsa";

  @Override
  public Integer call() throws IOException, InterruptedException {
    FastPrimitives.install();
    CeremonyEngine.acceptAny();
    DemoFiles files = DemoFiles.of(file, KeyType.parse(type), force);
    if (files.type().needsSodium() && !Sodium.isUsable()) {
      throw new CommandFailure(ExitCode.LOCAL, Sodium.MISSING);
    }
    RingPlan plan = shape.plan(RING);
    Path home = Files.createTempDirectory("countersign-demo-");
    TemporaryRing temporary = new TemporaryRing(home, Console::say);
    Thread atExit = new Thread(temporary::remove, "clean");
    Runtime.getRuntime().addShutdownHook(atExit);
    try (Stages stages = progress.open()) {
      run(files, home, plan, temporary, stages);
    } finally {
      temporary.remove();
    }
    return ExitCode.DONE.code();
  }

  private void run(
      DemoFiles files, Path home, RingPlan plan, TemporaryRing temporary, Stages stages)
      throws IOException, InterruptedException {
    stages.begin("== 1. creating a temporary ring in " + home);
    RingFolder ring =
        temporary.create(
            plan,
            switch (files.type()) {
              case RSA -> LocalPlan.Main.fresh(plan);
              case ED25519 -> LocalPlan.Main.ED25519;
            },
            stages::detail);
    Optional<ConsoleVisit> visit =
        console
            ? Optional.of(new ConsoleVisit(RingOptions.of(home, RING, true)))
            : Optional.empty();
    Supervisor supervisor =
        new Supervisor(
            ring,
            new SharedProcess(
                new JavaCommand(true).with(Compilers.brief).quietFor(QuietStart.LONGEST),
                QuietStart.LONGEST),
            stages::detail);
    try (Session session = Session.open(ring)) {
      stages.begin("== 2. " + ring.nodeNames().size() + " nodes on loopback");
      DemoSteps steps = new DemoSteps(session, ring, files, stages);
      List<String> separate = console ? List.of() : steps.victims();
      for (String device : separate) {
        SharedProcess.exclude(ring.node(device));
      }
      Console.say("   " + DemoProcesses.sharing(separate));
      DemoProcesses.lines(session.ring()).forEach(line -> Console.say("   " + line));
      temporary.supervise(supervisor);
      supervisor.start();
      new Readiness(session.api(), stages::detail).await(List.of(), START);
      if (visit.isEmpty()) {
        steps.run();
        return;
      }
    }
    visit.get().run(files, stages);
  }
}
