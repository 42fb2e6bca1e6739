package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.bench.LatencyBench;
import io.countersign.deploy.bench.LoadPicture;
import io.countersign.deploy.bench.NotSignedException;
import io.countersign.deploy.bench.Orders;
import io.countersign.deploy.bench.Primitives;
import io.countersign.deploy.bench.RateBench;
import io.countersign.deploy.bench.RingBench;
import io.countersign.deploy.bench.Row;
import io.countersign.deploy.bench.StartBench;
import io.countersign.deploy.bench.internal.Build;
import io.countersign.deploy.bench.internal.Workspace;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.OutputFile;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.Session;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.FastPrimitives;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code countersign bench}: measures a running ring. Costs are ratios within one run, so that they
 * compare across machines.
 */
@Command(
    name = "bench",
    description = {
      "Measure the cost, throughput and latency of signing.",
      "Start a local ring with 'countersign up' first. Results are ratios to a bare"
          + " modular exponentiation. The run takes several minutes, kills each device once and"
          + " runs a demo. Requests are approved in advance with the cards in the ring's"
          + " directory.",
      "Exit codes: 0 measured, whatever the result; 1 local error; 2 remote error."
    },
    mixinStandardHelpOptions = true,
    subcommands = {BenchPrimesCommand.class, BenchPrimitivesCommand.class})
public final class BenchCommand implements Callable<Integer> {
  private static final String KEY = "main";
  private static final int FEWEST = 5;
  private static final int MOST_IN_FLIGHT = 128;
  private static final List<Integer> SIZES = List.of(2048, 3072, 4096);
  private static final int STEP_ROUNDS = 40;

  /** The benchmarks that {@code --only} can select. */
  enum Part {
    primitives,
    cost,
    single,
    batch,
    tail,
    serial,
    start,
    demo
  }

  @Mixin private RingOptions options = new RingOptions();

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "1500",
      description = "Number of signatures to measure (default: 1500).")
  private int count;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      defaultValue = "-1",
      description =
          "Number of warm-up signatures (default: until the cost stops falling, at most"
              + " 4000). A new ring spends some minutes on JIT compilation.")
  private int warmUp;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      defaultValue = "64",
      description =
          "Concurrent requests, 1 to 128 (default: 64, which keeps a ring busy). Fewer"
              + " requests mean less batching and a higher cost per signature.")
  private int inFlight;

  @Option(
      names = "--seconds",
      converter = DurationConverter.Seconds.class,
      paramLabel = "N",
      defaultValue = "20",
      description = "Duration of each load level in the latency measurements (default: 20).")
  private Duration each = Duration.ZERO;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "PART",
      description = "Measure only these parts: ${COMPLETION-CANDIDATES} (default: all).")
  private List<Part> only = List.of(Part.values());

  @Option(
      names = "--files",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Files in a batch, 2 to 1000 (default: 1000).")
  private int files;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Rounds of batch and single (default: 3).")
  private int rounds;

  @Option(
      names = "--plot",
      paramLabel = "FILE.svg",
      description = "Also run seven load levels, and plot throughput and latency.")
  private @Nullable Path plot;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (count < FEWEST || warmUp < -1 || each.toSeconds() < 1) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--count must be at least " + FEWEST + ", --seconds 1, and --warm-up not negative");
    }
    if (inFlight < 1 || inFlight > MOST_IN_FLIGHT) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--in-flight must be 1 to " + MOST_IN_FLIGHT + ", got " + inFlight);
    }
    if (plot != null) {
      plotFile(plot).requireReplaceable(content -> false);
    }
    FastPrimitives.install();
    RingFolder folder = options.existing();
    SecretArithmetic engine = Engines.best();
    if (engine.name().equals("java")) {
      // With the launcher's JIT settings the Java engine is nine times slower, which would flatter
      // every ratio.
      throw new CommandFailure(
          ExitCode.LOCAL,
          "there is no native exponentiation to compare with: install libcrypto 3 (Debian: apt-get"
              + " install libssl3)");
    }
    List<Row> rows = new ArrayList<>();
    try (Session session = Session.open(folder);
        Orders orders = new Orders(folder, session.ring(), session.key(KEY), session.requests())) {
      Ring.KeySet key = session.key(KEY);
      RingBench bench =
          new RingBench(folder, session.ring(), key, session.api(), orders, engine, Console::say);
      measure(
          bench, new LatencyBench(key, session.api(), orders, engine, Console::say), engine, rows);
      RateBench rates =
          new RateBench(folder, session.access(), key, session.api(), orders, engine, Console::say);
      if (only.contains(Part.single)) {
        rows.add(rates.single(Math.max(1, count / rounds), inFlight, rounds));
      }
      if (only.contains(Part.batch)) {
        try (Workspace workspace = Workspace.create(Console::say)) {
          rows.add(rates.batch(workspace, Build.own(), files, rounds));
        }
      }
      starts(new StartBench(folder, key, session.api()), rows);
    } catch (NotSignedException e) {
      throw new CommandFailure(ExitCode.REMOTE, String.valueOf(e.getMessage()));
    }
    if (options.json()) {
      Console.json(Map.of("rows", rows));
    } else {
      BenchRows.lines(rows).forEach(Console::print);
    }
    return ExitCode.DONE.code();
  }

  private void measure(
      RingBench bench, LatencyBench latencies, SecretArithmetic engine, List<Row> rows)
      throws IOException, InterruptedException {
    Row memory = bench.memory();
    if (only.contains(Part.primitives)) {
      Console.say("measuring the arithmetic");
      Primitives primitives = new Primitives(engine);
      primitives.warmUp();
      SIZES.forEach(bits -> rows.addAll(primitives.measure(bits, STEP_ROUNDS)));
    }
    boolean loaded = only.contains(Part.cost) || only.contains(Part.tail) || plot != null;
    if (loaded || only.contains(Part.single) || only.contains(Part.batch)) {
      bench.connect(inFlight);
      if (warmUp < 0) {
        int made = bench.warmUp(inFlight);
        Console.say("warm after " + made + " signatures");
      } else if (warmUp > 0) {
        bench.warmUp(warmUp, inFlight);
      }
    }
    if (loaded) {
      RingBench.Capacity capacity = bench.capacity(count, inFlight);
      rows.addAll(capacity.rows());
      rows.add(memory);
      if (only.contains(Part.tail)) {
        rows.add(latencies.tail(capacity.perSecond(), each));
      }
      if (plot != null) {
        draw(plot, latencies.sweep(capacity.perSecond(), each));
      }
    }
    if (only.contains(Part.serial)) {
      rows.add(latencies.serial(count / FEWEST));
    }
  }

  private void starts(StartBench bench, List<Row> rows) throws IOException, InterruptedException {
    if (only.contains(Part.start)) {
      rows.add(bench.start());
    }
    if (only.contains(Part.demo)) {
      Console.say("timing a demo");
      rows.add(bench.demo());
    }
  }

  private static OutputFile plotFile(Path file) {
    OutputFile output = OutputFile.of(file.toString(), OutputFile.Existing.KEEP, List.of());
    if (output.isStandardOutput()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "the measurements go to standard output: name a file with --plot");
    }
    return output;
  }

  private static void draw(Path file, List<LoadPicture.Point> points) throws InterruptedException {
    String svg = LoadPicture.svg(points, "A ring on one machine under increasing load");
    plotFile(file).write(Octets.of(svg.getBytes(StandardCharsets.UTF_8)));
    Console.say(file + " written");
  }
}
