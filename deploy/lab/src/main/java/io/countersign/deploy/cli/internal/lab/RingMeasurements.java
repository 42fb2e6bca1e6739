package io.countersign.deploy.cli.internal.lab;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.hosts.ring.Readiness;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.bench.LatencyBench;
import io.countersign.deploy.bench.LoadPicture;
import io.countersign.deploy.bench.Orders;
import io.countersign.deploy.bench.Primitives;
import io.countersign.deploy.bench.RateBench;
import io.countersign.deploy.bench.RingBench;
import io.countersign.deploy.bench.Row;
import io.countersign.deploy.bench.StartBench;
import io.countersign.deploy.bench.internal.Build;
import io.countersign.deploy.bench.internal.Goal;
import io.countersign.deploy.bench.internal.NodeOptions;
import io.countersign.deploy.bench.internal.PackagedOptions;
import io.countersign.deploy.bench.internal.RsaRound;
import io.countersign.deploy.bench.internal.ThreadDump;
import io.countersign.deploy.bench.internal.Workspace;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.LocalRing;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.Supervisor;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Runs the parts of {@code bench} that measure one ring of this build. */
record RingMeasurements(
    Set<BenchPart> parts,
    BenchLoad load,
    SecretArithmetic engine,
    Workspace workspace,
    BenchReport report) {
  private static final String KEY = "main";
  private static final List<Integer> SIZES = List.of(2048, 3072, 4096);
  private static final int STEP_ROUNDS = 40;
  private static final Duration START = Duration.ofMinutes(10);

  /** Starts a stopped ring with the package's Java options, measures it, and stops it again. */
  void ofPackaged(RingFolder folder) throws IOException, InterruptedException {
    boolean running = new LocalRing(folder).supervisor().isPresent();
    for (String name : folder.nodeNames()) {
      running |= new NodeProcess(folder.node(name)).alive().isPresent();
    }
    if (running) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--packaged starts the nodes itself: run countersign down first");
    }
    JavaCommand command =
        new JavaCommand(true, PackagedOptions.read(workspace, Build.own().sources()));
    Console.say("starting the ring with the package's Java options");
    try (Supervisor supervisor = new Supervisor(folder, command, Console::say)) {
      workspace.closeFirst(supervisor::close);
      supervisor.start();
      try (Session session = Session.open(folder)) {
        new Readiness(session.api(), Console::say).await(List.of(), START);
      }
      measure(folder, /* packaged= */ true);
    }
  }

  void ofRunning(RingFolder folder) throws IOException, InterruptedException {
    List<ProcessHandle> processes = new ArrayList<>();
    for (String name : folder.nodeNames()) {
      new NodeProcess(folder.node(name)).alive().ifPresent(processes::add);
    }
    if (Set.copyOf(processes).size() < processes.size()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "the nodes share one process, so their costs cannot be told apart: run countersign down,"
              + " then up without --one-process");
    }
    measure(SeparateProcesses.require(folder), /* packaged= */ false);
  }

  private void measure(RingFolder folder, boolean packaged)
      throws IOException, InterruptedException {
    try (Session session = Session.open(folder);
        Orders orders = new Orders(folder, session.ring(), session.key(KEY), session.requests())) {
      Ring.KeySet key = session.key(KEY);
      RingBench bench =
          new RingBench(folder, session.ring(), key, session.api(), orders, engine, Console::say);
      LatencyBench latencies = new LatencyBench(key, session.api(), orders, engine, Console::say);
      report.ring(packaged, NodeOptions.byRole(folder));
      Row memory = bench.memory();
      if (parts.contains(BenchPart.primitives)) {
        primitives();
      }
      if (wants(BenchPart.ed25519)) {
        FrostMeasurements frost = new FrostMeasurements(engine);
        report.add(frost.signature(folder, session, bench, key.modulusBits()));
        report.add(frost.share());
        report.add(frost.generation());
      }
      boolean capacity = wants(BenchPart.cost, BenchPart.tail) || load.plot != null;
      if (capacity
          || wants(BenchPart.single, BenchPart.batch, BenchPart.refreshed, BenchPart.coordinator)) {
        warmUp(bench);
      }
      if (capacity) {
        report.attempt(() -> capacity(bench, latencies, memory));
      }
      rates(
          new RateBench(
              folder, session.access(), key, session.api(), orders, engine, Console::say));
      if (wants(BenchPart.serial)) {
        report.add(latencies.serial(load.count / BenchLoad.FEWEST));
      }
      StartBench starts = new StartBench(folder, key, session.api());
      if (wants(BenchPart.start)) {
        report.add(starts.start());
      }
      if (wants(BenchPart.demo)) {
        Console.say("timing a demo");
        report.add(starts.demo());
      }
      if (wants(BenchPart.refreshed)) {
        // Last, because the other parts use the key's sharing as it was.
        refreshedBatch(
            folder,
            new RateBench(
                folder, session.access(), key, session.api(), orders, engine, Console::say));
      }
    }
  }

  private void refreshedBatch(RingFolder folder, RateBench rates)
      throws IOException, InterruptedException {
    if (load.warmUp != 0 && !wants(BenchPart.batch)) {
      Console.say("warming up with a batch that does not count");
      var _ = rates.batch(workspace, Build.own(), load.files, 1);
    }
    List<RsaRound> before = rates.batchRounds(workspace, Build.own(), load.files, load.rounds);
    Console.say("refreshing key " + KEY);
    List<String> refresh = List.of("key", "refresh", KEY, "-y", "--wait", "10m");
    workspace.run(Build.own(), folder, folder.path(), refresh).successfully();
    List<RsaRound> after = rates.batchRounds(workspace, Build.own(), load.files, load.rounds);
    Row batch = RsaRound.batchRow(load.files, after);
    report.add(
        Goal.REFRESHED.row("after a refresh, " + batch.name(), batch.ratio(), batch.detail()));
    report.add(RsaRound.refreshRow(before, after));
  }

  private boolean wants(BenchPart... any) {
    return List.of(any).stream().anyMatch(parts::contains);
  }

  private void primitives() {
    Console.say("measuring the arithmetic");
    Primitives primitives = new Primitives(engine);
    primitives.warmUp();
    SIZES.forEach(bits -> report.addAll(primitives.measure(bits, STEP_ROUNDS)));
  }

  private void warmUp(RingBench bench) throws IOException, InterruptedException {
    bench.connect(load.inFlight);
    if (load.warmUp < 0) {
      Console.say("warm after " + bench.warmUp(load.inFlight) + " signatures");
    } else {
      bench.warmUp(load.warmUp, load.inFlight);
    }
  }

  private void capacity(RingBench bench, LatencyBench latencies, Row memory)
      throws IOException, InterruptedException {
    Console.say("measuring the cost of " + load.count + " approved signatures");
    RingBench.Capacity capacity = bench.capacity(load.count, load.inFlight);
    report.addAll(capacity.rows());
    report.add(memory);
    if (wants(BenchPart.tail)) {
      report.add(latencies.tail(capacity.perSecond(), load.each));
    }
    Path plot = load.plot;
    if (plot != null) {
      String svg =
          LoadPicture.svg(
              latencies.sweep(capacity.perSecond(), load.each),
              "A ring on one machine under increasing load");
      plotFile(plot).write(Octets.of(svg.getBytes(StandardCharsets.UTF_8)));
      Console.say(plot + " written");
    }
  }

  private void rates(RateBench rates) throws IOException, InterruptedException {
    if (load.warmUp != 0 && wants(BenchPart.single, BenchPart.coordinator)) {
      Console.say("warming up the agents with a round that does not count");
      report.attempt(() -> rates.single(load.perRound(), load.inFlight, 1));
    }
    if (wants(BenchPart.single)) {
      report.attempt(() -> report.add(rates.single(load.perRound(), load.inFlight, load.rounds)));
    }
    if (wants(BenchPart.batch)) {
      report.attempt(() -> batch(rates));
    }
    if (wants(BenchPart.coordinator) && !ThreadDump.isAvailable()) {
      Console.say("the coordinator's serial share is left out: it needs a JDK's jcmd");
    } else if (wants(BenchPart.coordinator)) {
      report.attempt(
          () -> report.addAll(rates.coordinator(workspace, load.perRound(), load.inFlight)));
    }
  }

  private void batch(RateBench rates) throws IOException, InterruptedException {
    List<RsaRound> rounds = rates.batchRounds(workspace, Build.own(), load.files, load.rounds);
    report.add(RsaRound.batchRow(load.files, rounds));
    report.add(RsaRound.shareRow(rounds));
  }

  static OutputFile plotFile(Path file) {
    OutputFile output = OutputFile.of(file.toString(), OutputFile.Existing.KEEP, List.of());
    if (output.isStandardOutput()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "the measurements go to standard output: name a file with --plot");
    }
    return output;
  }
}
