package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.bench.Row;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.simulate.Growth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign lab bench growth}: compares a ring of the usual size with a larger one. */
@Command(
    name = "growth",
    description = {
      "Measure what grows with the size of a ring.",
      "It simulates a ring with 10,000 stored requests, 6 keys, 50 people and 100 records, and one"
          + " with ten times as many of each. Results are ratios of CPU time, heap or size: about 1"
          + " for work on one request, and at most about 10 for work on the whole ring. The run"
          + " needs no ring, and takes about three minutes and 300 MB of temporary files.",
      "Exit codes: 0 measured, whatever the result; 1 local error."
    },
    mixinStandardHelpOptions = true)
final class BenchGrowthCommand implements Callable<Integer> {
  private static final int FULL = 100;
  private static final int WARM_UP = 10;
  private static final int TIMES = 10;

  /** Allows for noise and the processor's caches. */
  private static final double TOLERANCE = 1.5;

  @Mixin private HomeOptions options = new HomeOptions();

  @Option(
      names = "--scale",
      paramLabel = "PERCENT",
      defaultValue = "100",
      description = "Shrink both rings, for a quick trial with rough figures (default: 100).")
  private int scale;

  @Override
  public Integer call() throws IOException {
    if (scale < 1 || scale > FULL) {
      throw new CommandFailure(ExitCode.LOCAL, "--scale must be 1 to 100, got " + scale);
    }

    if (scale == FULL) {
      var _ = measure(WARM_UP); // Lets Java load and compile the code.
    }
    List<Growth.Cost> large = measure(scale * TIMES);
    List<Growth.Cost> usual = measure(scale);
    List<Row> rows = new ArrayList<>();
    for (int i = 0; i < usual.size(); i++) {
      rows.add(row(usual.get(i), large.get(i)));
    }
    rows.add(
        catchUp(
            "work", cost(large, "a coordinator catches up"), cost(large, "a device catches up")));
    rows.add(
        catchUp("work and waits", cost(large, "wait for answers"), cost(large, "wait for probes")));
    if (options.json()) {
      Console.json(Map.of("rows", rows));
    } else {
      BenchRows.lines(rows).forEach(Console::print);
    }
    return ExitCode.DONE.code();
  }

  private List<Growth.Cost> measure(int percent) throws IOException {
    // A key needs eight people for its quorums, and the ninth needs its consent.
    Growth.Size size =
        new Growth.Size(
            10_000 * percent / FULL,
            Math.max(3, 6 * percent / FULL),
            Math.max(9, 50 * percent / FULL),
            Math.max(12, percent));
    Console.say(
        "measuring %s requests, %s keys, %s people and %s records"
            .formatted(size.requests(), size.keys(), size.people(), size.records()));
    Path folder = Files.createTempDirectory("countersign-growth-");
    try {
      return Growth.measure(size, folder, scale < FULL);
    } finally {
      PrivateFiles.deleteTree(folder);
    }
  }

  private static double cost(List<Growth.Cost> costs, String words) {
    return costs.stream()
        .filter(cost -> cost.name().contains(words))
        .findFirst()
        .orElseThrow()
        .value();
  }

  private static Row catchUp(String measure, double coordinator, double device) {
    return Row.atMost(
        "catching up, a coordinator against a device: " + measure,
        coordinator / device,
        TOLERANCE,
        "x",
        String.format(
            Locale.ROOT, "%.2f against %.2f ms, in the larger ring", coordinator, device));
  }

  private static Row row(Growth.Cost usual, Growth.Cost large) {
    return Row.atMost(
        usual.name(),
        large.value() / usual.value(),
        (usual.whole() ? TIMES : 1) * TOLERANCE,
        "x",
        String.format(
            Locale.ROOT, "%.2f, then %.2f %s", usual.value(), large.value(), usual.unit()));
  }
}
