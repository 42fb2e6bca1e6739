package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.chaos.ChaosDrill;
import io.countersign.deploy.chaos.Settings;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.judge.Verdict;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code countersign lab drill chaos}: injects faults into a temporary ring and checks that nothing
 * is lost.
 */
@Command(
    name = "chaos",
    description = {
      "Inject faults into a temporary ring while it signs.",
      "Afterwards the drill waits for a whole ring and checks the clients' history, the audit"
          + " logs and every signature. As root on Linux, each node gets its own network"
          + " namespace and disk. Otherwise all nodes use loopback, and the faults that need"
          + " isolation are skipped and listed.",
      "Example: countersign lab drill chaos --minutes 2 --output /tmp/chaos",
      "Exit codes: 0 nothing was lost; 1 local error; 6 something was lost, duplicated or"
          + " signed without approval, or a node died or did not come back."
    },
    mixinStandardHelpOptions = true)
final class DrillChaosCommand implements Callable<Integer> {
  private static final int HEAP = 192;
  private static final int MOST = 64;

  @Mixin private HomeOptions options = new HomeOptions();

  @Option(
      names = "--minutes",
      paramLabel = "DURATION",
      converter = DurationConverter.Minutes.class,
      description =
          "How long to inject faults (default: 2m, or a day with --fault-count; a bare number is minutes).")
  private Optional<Duration> minutes = Optional.empty();

  @Option(
      names = "--documents",
      paramLabel = "N",
      defaultValue = "0",
      description = "Stop after this many documents (default: no limit).")
  private int documents;

  @Option(
      names = "--fault-count",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Stop once there were this many faults, one of each kind, and --documents signatures.")
  private int faultCount;

  @Option(
      names = "--seed",
      paramLabel = "NUMBER",
      description = "Random seed, to repeat a drill's choices (default: a new one).")
  private Long seed = new SecureRandom().nextLong() >>> 1;

  @Option(
      names = "--faults",
      split = ",",
      paramLabel = "KIND",
      description =
          "Faults to inject: kill, pause, clock, deaf, cut, split, loss, delay, disk-full,"
              + " io-error, slow-disk, power-cut, old-disk, refresh, reshare, revoke, replace-card, restore,"
              + " stale-restore; with several coordinators also one-way, journal-full, torn-write, wipe,"
              + " old-journal, kill-all, changed-byte, lost-file, full-election, full-repair (default: all).")
  private List<String> kinds = Settings.KINDS;

  @Option(
      names = "--lasting",
      paramLabel = "DURATION",
      converter = DurationConverter.Seconds.class,
      defaultValue = "0",
      description =
          "How long each fault lasts (default: one to six seconds, and some of 150 to 180"
              + " seconds if the drill has time for them; a bare number is seconds).")
  private Duration lasting = Duration.ZERO;

  @Option(
      names = "--at-once",
      paramLabel = "N",
      defaultValue = "2",
      description = "Faults at the same time, besides one change or restore (default: 2).")
  private int atOnce;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "4",
      description = "Concurrent clients, 1 to 64 (default: 4).")
  private int clients;

  @Option(
      names = "--pause",
      paramLabel = "DURATION",
      converter = DurationConverter.Millis.class,
      defaultValue = "300",
      description =
          "Pause of a client between two documents (default: 300ms; a bare number is"
              + " milliseconds).")
  private Duration pause = Duration.ZERO;

  @Option(
      names = "--devices",
      paramLabel = "N",
      defaultValue = "3",
      description = "Devices of the ring (default: 3).")
  private int devices;

  @Option(
      names = "--threshold",
      paramLabel = "T",
      defaultValue = "2",
      description = "Devices needed for a signature (default: 2).")
  private int threshold;

  @Option(
      names = "--coordinators",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Coordinators of the ring: 1, or 3 to 9 that replicate their journal (default: 1).")
  private int coordinators;

  @Option(
      names = "--output",
      paramLabel = "DIR",
      description =
          "New directory for the recorded history and report.html (default: ./chaos-SEED).")
  private Path output = Path.of("");

  @Option(
      names = "--loopback",
      description = "Use loopback even if this machine could isolate the nodes.")
  private boolean loopback;

  /**
   * The ring's directory. Set only for the child process that has its own network and mount
   * namespaces.
   */
  @Option(names = "--apart", paramLabel = "DIR", hidden = true)
  private Path apart = Path.of("");

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (length().isZero() || faultCount < 0 || clients < 1 || clients > MOST || atOnce < 0) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--minutes must be positive, --clients 1 to " + MOST + ", others not negative");
    }
    kinds.stream()
        .filter(kind -> !Settings.KINDS.contains(kind))
        .forEach(kind -> {
          throw new CommandFailure(
              ExitCode.LOCAL, "--faults are " + Settings.KINDS + ", got '" + kind + "'");
        });
    Optional<String> shared = isApart() ? Optional.empty() : whyShared();
    if (shared.isPresent()) {
      Console.say("all nodes are on loopback: " + shared.get());
    }
    if (isApart()) {
      return drill(Optional.empty(), apart);
    }
    Path report = report();
    if (Files.exists(report)) {
      throw new CommandFailure(ExitCode.LOCAL, report + " exists: name another --output");
    }
    Console.say("seed " + seed);
    Path work = PrivateFiles.temporary(PrivateFiles.folder(options.home()), "chaos-");
    int exit = shared.isPresent() ? drill(shared, work) : runApart(work);
    if (exit == ExitCode.LOCAL.code()) {
      Console.say("the ring's directory is left in " + work);
    } else {
      PrivateFiles.deleteTree(work);
    }
    return exit;
  }

  private Duration length() {
    return minutes.orElse(faultCount > 0 ? Duration.ofDays(1) : Duration.ofMinutes(2));
  }

  private boolean isApart() {
    return !apart.toString().isEmpty();
  }

  private int drill(Optional<String> shared, Path work) throws IOException, InterruptedException {
    Settings settings =
        new Settings(
            new RingPlan(
                "chaos",
                2048,
                new Threshold(threshold, devices),
                RingPlan.Guarding.NONE,
                /* split= */ false,
                coordinators),
            length(),
            documents,
            clients,
            pause.toMillis(),
            atOnce,
            kinds,
            lasting.isZero() ? Optional.empty() : Optional.of(lasting),
            shared,
            seed,
            faultCount);
    Path report = PrivateFiles.folder(report());
    Verdict verdict = new ChaosDrill(settings, work, report, Console::say, Clock.systemUTC()).run();
    if (options.json()) {
      Console.json(verdict);
    } else {
      verdict.lines().forEach(Console::print);
    }
    Console.say("see " + report.resolve("report.html"));
    return (verdict.isGood() ? ExitCode.DONE : ExitCode.INTEGRITY).code();
  }

  private Path report() {
    return (output.toString().isEmpty() ? Path.of("chaos-" + seed) : output).toAbsolutePath();
  }

  private Optional<String> whyShared() {
    if (loopback) {
      return Optional.of("--loopback");
    }
    return Settings.missing()
        .or(() ->
            "root".equals(System.getProperty("user.name"))
                ? Optional.empty()
                : Optional.of("only root can create network namespaces and disks"));
  }

  /** Runs this command again in new network and mount namespaces, which vanish when it exits. */
  private int runApart(Path work) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("unshare", "--net", "--mount", "--"));
    command.addAll(
        JavaCommand.self(
            HEAP,
            List.of(
                "lab",
                "drill",
                "chaos",
                "--apart=" + work,
                "--home=" + options.home(),
                "--format=" + (options.json() ? "json" : "text"),
                "--minutes=" + length().toMillis() + "ms",
                "--documents=" + documents,
                "--fault-count=" + faultCount,
                "--seed=" + seed,
                "--faults=" + String.join(",", kinds),
                "--lasting=" + lasting.toMillis() + "ms",
                "--at-once=" + atOnce,
                "--clients=" + clients,
                "--pause=" + pause.toMillis(),
                "--devices=" + devices,
                "--threshold=" + threshold,
                "--coordinators=" + coordinators,
                "--output=" + report())));
    Process process = new ProcessBuilder(command).inheritIO().start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroy, "end-drill"));
    return process.waitFor();
  }
}
