package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.bench.internal.Build;
import io.countersign.deploy.bench.internal.Comparison;
import io.countersign.deploy.bench.internal.Goal;
import io.countersign.deploy.bench.internal.HistoryComparison;
import io.countersign.deploy.bench.internal.IdleComparison;
import io.countersign.deploy.bench.internal.RateComparison;
import io.countersign.deploy.bench.internal.TrialRing;
import io.countersign.deploy.bench.internal.Workspace;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.FastPrimitives;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code countersign lab bench}: measures a running ring, or compares this build with another.
 * Results are ratios within one run, so that they compare across machines.
 */
@Command(
    name = "bench",
    description = {
      "Measure the cost, throughput and latency of signing.",
      "Start a local ring with 'countersign up --machines' first. Results are ratios to a bare"
          + " modular exponentiation. The run takes about ten minutes, kills each device once and"
          + " runs a demo. Some requests are approved in advance with the cards in the ring's"
          + " directory.",
      "With --against, it also times the commands of this build and of another. Each build gets"
          + " a temporary ring, so stop your own. That run takes about half an hour.",
      "Example: countersign lab bench --against ../countersign-0.3.0",
      "Exit codes: 0 measured, whatever the result; 1 local error; 2 remote error, or a part"
          + " could not be measured."
    },
    mixinStandardHelpOptions = true,
    subcommands = {
      BenchGrowthCommand.class,
      BenchPrimesCommand.class,
      BenchPrimitivesCommand.class
    })
public final class BenchCommand implements Callable<Integer> {
  private static final Map<BenchPart, Goal> OF_RUNNING_RINGS =
      Map.of(
          BenchPart.sign, Goal.SIGN,
          BenchPart.status, Goal.STATUS,
          BenchPart.up, Goal.UP,
          BenchPart.memory, Goal.MEMORY);

  private static final Map<BenchPart, Goal> RATES =
      Map.of(
          BenchPart.batchrate, Goal.BATCHRATE,
          BenchPart.rsarate, Goal.RSARATE,
          BenchPart.edrate, Goal.EDRATE);

  @Mixin private RingOptions options = new RingOptions();

  @Mixin private BenchLoad load = new BenchLoad();

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "PART",
      description =
          "Measure only these parts: ${COMPLETION-CANDIDATES}. Those after demo need --against"
              + " (default: primitives to demo; with --against, cost to coordinator and demo to"
              + " refreshed).")
  private List<BenchPart> only = List.of();

  @Option(
      names = "--against",
      paramLabel = "CHECKOUT",
      description = "Compare with the build of this source tree, such as that of the last release.")
  private @Nullable Path against;

  @Option(
      names = "--bits",
      paramLabel = "BITS",
      description =
          "With --against: the key size of the rings and demos (default: that of 'up'). With"
              + " 2048, the random search for primes affects the demos less.")
  private @Nullable Integer bits;

  @Option(
      names = "--packaged",
      description =
          "Start the ring's nodes with the Java options that they have under systemd, and stop"
              + " them afterwards. The ring must be down. Comparisons are not affected.")
  private boolean packaged;

  private final BenchReport report = new BenchReport();

  @Override
  public Integer call() throws IOException, InterruptedException {
    load.check();
    if (load.plot != null) {
      RingMeasurements.plotFile(load.plot).requireReplaceable(content -> false);
    }
    FastPrimitives.install();
    Path checkout = against;
    try (Workspace workspace = Workspace.create(Console::say)) {
      if (checkout == null) {
        measureOwnRing(workspace);
      } else {
        compare(workspace, other(checkout));
      }
    }
    return report.print(options.json());
  }

  private static Build other(Path checkout) {
    try {
      return Build.inSources("the other build", checkout);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.LOCAL, "--against: " + e.getMessage());
    }
  }

  private void measureOwnRing(Workspace workspace) throws IOException, InterruptedException {
    Set<BenchPart> parts =
        only.isEmpty() ? EnumSet.range(BenchPart.primitives, BenchPart.demo) : EnumSet.copyOf(only);
    if (bits != null || !BenchPart.withoutOtherBuild().containsAll(parts)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--bits and the parts sign, verify, status, help, build, up, memory, records, refreshed,"
              + " batchrate, rsarate, edrate and idle need a comparison of two builds: name the"
              + " other's source tree with --against");
    }
    RingFolder folder = options.existing();
    RingMeasurements measurements = new RingMeasurements(parts, load, engine(), workspace, report);
    report.attempt(
        packaged ? () -> measurements.ofPackaged(folder) : () -> measurements.ofRunning(folder));
  }

  private void compare(Workspace workspace, Build other) throws IOException, InterruptedException {
    Set<BenchPart> parts = only.isEmpty() ? BenchPart.withOtherBuild() : EnumSet.copyOf(only);
    Set<BenchPart> ofOwnRing = BenchPart.withoutOtherBuild();
    ofOwnRing.add(BenchPart.refreshed);
    ofOwnRing.retainAll(parts);
    ofOwnRing.remove(BenchPart.demo);
    RingMeasurements measurements =
        new RingMeasurements(ofOwnRing, load, engine(), workspace, report);
    Build own = Build.own();
    if (packaged || parts.contains(BenchPart.build)) {
      var _ = own.sources(); // Fails now, and not after a quarter of an hour.
    }
    List<String> shape = bits == null ? List.of() : List.of("--bits", bits.toString());
    Comparison.Settings settings =
        new Comparison.Settings(load.rounds, load.repeats, load.builds, load.settling, shape);
    Comparison comparison = new Comparison(workspace, own, other, settings, Console::say);
    comparison.prepare();

    Set<Goal> ofRings = goals(parts, OF_RUNNING_RINGS);
    List<Comparison.Part> inTurns = inTurns(parts, workspace);
    if (!ofRings.isEmpty() || !inTurns.isEmpty()) {
      report.attempt(() -> report.addAll(comparison.withRings(ofRings, inTurns)));
    }
    if (parts.contains(BenchPart.verify)) {
      report.attempt(() -> report.add(comparison.verify()));
    }
    if (parts.contains(BenchPart.help)) {
      report.attempt(() -> report.add(comparison.help()));
    }
    if (parts.contains(BenchPart.records)) {
      HistoryComparison histories = new HistoryComparison(workspace, own, settings, Console::say);
      report.attempt(() -> histories.measure(report::add));
    }
    if (!ofOwnRing.isEmpty() || load.plot != null) {
      report.attempt(() -> measure(comparison.ownRing(), measurements));
    }
    if (parts.contains(BenchPart.demo)) {
      report.attempt(() -> report.add(comparison.demo()));
    }
    if (parts.contains(BenchPart.build)) {
      report.attempt(() -> report.add(comparison.firstBuild()));
    }
  }

  private static Set<Goal> goals(Set<BenchPart> parts, Map<BenchPart, Goal> goals) {
    return parts.stream().filter(goals::containsKey).map(goals::get).collect(Collectors.toSet());
  }

  /** The idle ring comes first, because a load leaves work behind. */
  private List<Comparison.Part> inTurns(Set<BenchPart> parts, Workspace workspace) {
    List<Comparison.Part> inTurns = new ArrayList<>();
    if (parts.contains(BenchPart.idle)) {
      inTurns.add(new IdleComparison(load.each, load.repeats, Console::say));
    }
    Set<Goal> rates = goals(parts, RATES);
    if (!rates.isEmpty()) {
      inTurns.add(new RateComparison(workspace, rates, load.ofRates(), engine(), Console::say));
    }
    return inTurns;
  }

  private void measure(TrialRing ring, RingMeasurements measurements)
      throws IOException, InterruptedException {
    try {
      if (packaged) {
        measurements.ofPackaged(ring.folder());
      } else {
        Console.say("starting this build's ring, to measure its signing");
        ring.up();
        measurements.ofRunning(ring.folder());
      }
    } finally {
      ring.stop();
    }
  }

  private static SecretArithmetic engine() {
    SecretArithmetic engine = Engines.best();
    if (engine.name().equals("java")) {
      // With the launcher's JIT settings the Java engine is nine times slower, which would flatter
      // every ratio.
      throw new CommandFailure(
          ExitCode.LOCAL,
          "there is no native exponentiation to compare with: install libcrypto 3 (Debian: apt-get"
              + " install libssl3)");
    }
    return engine;
  }
}
