package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.drill.DrillReport;
import io.countersign.deploy.drill.FakeTime;
import io.countersign.deploy.drill.HeartbeatDrill;
import io.countersign.deploy.drill.Kind;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign lab drill heartbeat}: measures how devices react to lost heartbeats. */
@Command(
    name = "heartbeat",
    description = {
      "Measure how devices react to lost heartbeats.",
      "The drill runs temporary devices in real processes. It measures how soon they are"
          + " disarmed and erased, whether packet loss disarms them, and the CPU cost of the"
          + " guard.",
      "Exit codes: 0 all guarantees held; 1 local error; 6 a late reaction, a false"
          + " disarm or too high a cost."
    },
    mixinStandardHelpOptions = true)
final class DrillHeartbeatCommand implements Callable<Integer> {
  private static final int MOST_TRIALS = 100_000;
  private static final int MOST_DEVICES = 60;

  @Mixin private RingOptions options = new RingOptions();

  @Option(
      names = "--trials",
      paramLabel = "N",
      defaultValue = "96",
      description = "Number of heartbeat losses, each on a new device (default: 96).")
  private int trials;

  @Option(
      names = "--seed",
      paramLabel = "NUMBER",
      description = "Random seed, to repeat a drill's choices (default: a new one).")
  private Long seed = new SecureRandom().nextLong() >>> 1;

  @Option(
      names = "--kinds",
      split = ",",
      paramLabel = "KIND",
      description =
          "Kinds of trial: silence, stop (SIGSTOP), restart (SIGKILL), clock (the wall clock"
              + " jumps by hours), clocks (the monotonic clock jumps too). The last two need"
              + " libfaketime (default: all).")
  private List<String> kinds = Arrays.stream(Kind.values()).map(Kind::label).toList();

  @Option(
      names = "--require-faketime",
      description = "Fail if libfaketime is missing, instead of skipping the trials that need it.")
  private boolean requireFakeTime;

  @Option(
      names = "--loss-minutes",
      paramLabel = "DURATION",
      converter = DurationConverter.Minutes.class,
      defaultValue = "12",
      description =
          "Total device time at 30 percent packet loss with default settings; 0 skips this"
              + " test (default: 12m; a bare number is minutes).")
  private Duration lossMinutes = Duration.ZERO;

  @Option(
      names = "--loss-devices",
      paramLabel = "N",
      defaultValue = "48",
      description = "Devices among which these minutes are divided, 1 to 60 (default: 48).")
  private int lossDevices;

  @Option(names = "--no-steady", description = "Measure neither packet loss nor cost.")
  private boolean noSteady;

  @Option(names = "--keep", description = "Keep the directories of the temporary devices.")
  private boolean keep;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (trials < 0 || trials > MOST_TRIALS || lossDevices < 1 || lossDevices > MOST_DEVICES) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--trials must be 0 to %d, --loss-devices 1 to %d".formatted(MOST_TRIALS, MOST_DEVICES));
    }
    Optional<FakeTime> fakeTime = FakeTime.find();
    List<String> notes = new ArrayList<>();
    List<Kind> chosen = chosen(fakeTime, notes);
    HeartbeatDrill.Settings settings =
        new HeartbeatDrill.Settings(
            trials,
            chosen,
            lossMinutes.isZero() ? 0 : lossDevices,
            lossMinutes.toMillis() / 1000.0 / lossDevices,
            !noSteady,
            keep,
            seed);
    Console.say("seed " + seed);
    DrillReport report =
        new HeartbeatDrill(settings, fakeTime, Console::say, Clock.systemUTC())
            .run(options.home())
            .with(notes);
    if (options.json()) {
      Console.json(report);
    } else {
      DrillText.lines(report).forEach(Console::print);
    }
    return (report.isGood() ? ExitCode.DONE : ExitCode.INTEGRITY).code();
  }

  private List<Kind> chosen(Optional<FakeTime> fakeTime, List<String> notes) {
    List<Kind> chosen = new ArrayList<>();
    for (String label : kinds) {
      Kind kind =
          Arrays.stream(Kind.values())
              .filter(k -> k.label().equals(label.strip()))
              .findFirst()
              .orElseThrow(() ->
                  new CommandFailure(
                      ExitCode.LOCAL,
                      "--kinds are "
                          + Arrays.stream(Kind.values()).map(Kind::label).toList()
                          + ", got '"
                          + label
                          + "'"));
      if (chosen.contains(kind)) {
        continue;
      }
      if (!kind.isFaked() || fakeTime.isPresent()) {
        chosen.add(kind);
      } else if (requireFakeTime) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "libfaketime is not installed, and kind "
                + label
                + " needs it (Debian: apt-get install libfaketime)");
      } else {
        notes.add("kind " + label + " was left out: libfaketime is not installed");
      }
    }
    if (chosen.isEmpty() && trials > 0) {
      throw new CommandFailure(ExitCode.LOCAL, "no kind of trial is left: " + notes);
    }
    return chosen;
  }
}
