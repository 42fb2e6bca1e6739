package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.bench.Primitives;
import io.countersign.deploy.bench.RefreshCost;
import io.countersign.deploy.bench.Row;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign lab bench primitives}: measures a device's arithmetic without a ring. */
@Command(
    name = "primitives",
    description = {
      "Measure partial signatures, proofs and their verification.",
      "Results are ratios to one constant-time exponentiation in libcrypto. At 3072 bits it"
          + " also compares a partial signature after a refresh with one before. The run needs"
          + " no ring and takes about ten seconds.",
      "Exit codes: 0 measured, whatever the result; 1 local error."
    },
    mixinStandardHelpOptions = true)
final class BenchPrimitivesCommand implements Callable<Integer> {
  private static final int MOST = 10_000;
  private static final int SMALLEST = 2048;

  @Mixin private HomeOptions options = new HomeOptions();

  @Option(
      names = "--bits",
      split = ",",
      paramLabel = "BITS",
      defaultValue = "2048,3072,4096",
      description = "Sizes of the modulus (default: 2048,3072,4096).")
  private List<Integer> bits = List.of();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "60",
      description = "Repetitions of each step at 2048 bits; larger sizes use fewer (default: 60).")
  private int rounds;

  @Option(
      names = "--engine",
      paramLabel = "openssl|conscrypt|java",
      description = "Arithmetic engine (default: the one that devices on this host use).")
  private String engine = "";

  @Override
  public Integer call() {
    if (rounds < 1 || rounds > MOST) {
      throw new CommandFailure(ExitCode.LOCAL, "--rounds must be 1 to " + MOST + ", got " + rounds);
    }
    if (!List.of(2048, 3072, 4096).containsAll(bits)) {
      throw new CommandFailure(ExitCode.LOCAL, "--bits must be 2048, 3072 or 4096, got " + bits);
    }
    List<Row> rows = new ArrayList<>();
    try {
      SecretArithmetic chosen = engine.isEmpty() ? Engines.best() : Engines.named(engine);
      Primitives primitives = new Primitives(chosen);
      primitives.warmUp();
      for (int size : bits) {
        rows.addAll(primitives.measure(size, Math.max(1, rounds * SMALLEST / size)));
      }
      if (bits.contains(RefreshCost.BITS)) {
        rows.add(new RefreshCost(chosen).measure(rounds));
      }
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new CommandFailure(ExitCode.LOCAL, String.valueOf(e.getMessage()));
    }
    if (options.json()) {
      Console.json(Map.of("rows", rows));
    } else {
      BenchRows.lines(rows).forEach(Console::print);
    }
    return ExitCode.DONE.code();
  }
}
