package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.drill.TimingDrill;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign lab drill timing}: tests for a timing side channel on a share. */
@Command(
    name = "timing",
    description = {
      "Test whether signing time leaks information about a share.",
      "The drill alternates partial signatures with very different shares, and uses the"
          + " same share twice as a control. It needs no ring.",
      "Exit codes: 0 no difference beyond the control; 1 local error; 6 the timing"
          + " depends on the share."
    },
    mixinStandardHelpOptions = true)
final class DrillTimingCommand implements Callable<Integer> {
  private static final int LONGEST = 24 * 3600;

  @Mixin private HomeOptions options = new HomeOptions();

  @Option(
      names = "--bits",
      paramLabel = "2048|3072|4096",
      defaultValue = "2048",
      description = "Size of the modulus (default: 2048).")
  private int bits;

  @Option(
      names = "--seconds",
      paramLabel = "DURATION",
      converter = DurationConverter.Seconds.class,
      defaultValue = "30",
      description = "How long it measures (default: 30s; a bare number is seconds).")
  private Duration seconds = Duration.ZERO;

  @Option(
      names = "--engine",
      paramLabel = "openssl|conscrypt|java",
      description =
          "Arithmetic engine (default: the one that devices on this host use). 'java' is not"
              + " constant-time, so it shows what a leak looks like.")
  private String engine = "";

  @Override
  public Integer call() {
    if (!List.of(2048, 3072, 4096).contains(bits)) {
      throw new CommandFailure(ExitCode.LOCAL, "--bits must be 2048, 3072 or 4096, got " + bits);
    }
    if (seconds.toSeconds() < 1 || seconds.toSeconds() > LONGEST) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--seconds must be 1 to " + LONGEST + " seconds, got " + Durations.text(seconds));
    }
    TimingDrill.Report report = new TimingDrill(chosen()).run(bits, seconds);
    if (options.json()) {
      Console.json(report);
    } else {
      print(report);
    }
    return (report.isGood() ? ExitCode.DONE : ExitCode.INTEGRITY).code();
  }

  private SecretArithmetic chosen() {
    try {
      return engine.isEmpty() ? Engines.best() : Engines.named(engine);
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new CommandFailure(ExitCode.LOCAL, String.valueOf(e.getMessage()));
    }
  }

  private static void print(TimingDrill.Report report) {
    Console.print(
        "RSA-%d, engine %s, %d rounds; compared with a random share:"
            .formatted(report.bits(), report.engine(), report.rounds()));
    for (TimingDrill.Difference difference : report.differences()) {
      Console.print(
          String.format(
              Locale.ROOT,
              "  %-28s %+8.3f %%  t = %+.1f",
              difference.share(),
              difference.percent(),
              difference.t()));
    }
    Console.print(
        report.isGood()
            ? "no timing difference beyond the control"
            : "THE TIMING DEPENDS ON THE SHARE");
  }
}
