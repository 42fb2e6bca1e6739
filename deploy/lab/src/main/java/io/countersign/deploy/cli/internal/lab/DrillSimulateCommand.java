package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.simulate.Outcome;
import io.countersign.deploy.simulate.PeopleSimulation;
import io.countersign.deploy.simulate.ReshareCrashes;
import io.countersign.deploy.simulate.ReshareSimulation;
import io.countersign.deploy.simulate.Runs;
import io.countersign.deploy.simulate.Simulation;
import io.countersign.deploy.simulate.internal.life.Life;
import io.countersign.protocol.internal.ed25519.Sodium;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code countersign lab drill simulate}: runs seeded simulations of a whole ring on virtual time.
 */
@Command(
    name = "simulate",
    description = {
      "Simulate a whole ring deterministically on virtual time.",
      "Clients submit requests while nodes are killed, disks lose unsynced data, and the"
          + " network drops, delays, duplicates and reorders messages. The invariants are"
          + " checked after every message. The same seed gives the same run.",
      "Example: countersign lab drill simulate --seeds 1000 --from 1",
      "Exit codes: 0 all invariants held; 1 local error; 6 one was violated, and the"
          + " seeds are printed."
    },
    mixinStandardHelpOptions = true)
final class DrillSimulateCommand implements Callable<Integer> {
  private static final long DEFAULT_SEEDS = 100;
  private static final int MOST_THREADS = 256;

  /** Maximum number of failing seeds to report. */
  private static final int MOST_BROKEN = 20;

  /**
   * Property for the log level. Logging is off by default, because injected faults would flood it.
   */
  private static final String LOG_LEVEL = "countersign.log";

  @Option(names = "--seeds", paramLabel = "N", description = "How many runs (default: 100).")
  private @Nullable Long wanted;

  private long seeds;

  @Option(
      names = "--from",
      paramLabel = "SEED",
      defaultValue = "1",
      description = "The first seed; the others follow it (default: 1).")
  private long from;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Runs at the same time (default: one for each core).")
  private int threads = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--seconds",
      paramLabel = "DURATION",
      converter = DurationConverter.Seconds.class,
      description =
          "Start no new run after this time (default: no limit; a bare number is seconds).")
  private Duration seconds = Duration.ofDays(365);

  @Option(
      names = "--lives",
      description =
          "Simulate whole lives of rings instead: people, cards, locks and devices change at random,"
              + " amid faults and attacks. Every key must still sign in the end.")
  private boolean lives;

  @Option(names = "--no-dealer", description = "With --lives: the admin key is Ed25519.")
  private boolean noDealer;

  @Option(
      names = "--people",
      description =
          "Simulate a ring of people instead: approvals, withdrawals, vetoes, replays, and changes"
              + " of members, cards and quorums.")
  private boolean people;

  @Option(
      names = "--reshare",
      description =
          "Simulate resharing instead: refresh, other devices and thresholds, a device that is away,"
              + " and one that deals a wrong sub-share.")
  private boolean reshare;

  @Option(
      names = "--every-step",
      description =
          "With --reshare: kill each role before and after each persisted step, one in each run."
              + " Seeds then number the steps, and all are run unless --seeds is given.")
  private boolean everyStep;

  @Option(
      names = "--trace",
      description = "Run one seed, --from, and print what happens, with the virtual time.")
  private boolean trace;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      defaultValue = "text",
      description = "text or json (default: text).")
  private String format = "text";

  @Override
  public Integer call() throws InterruptedException {
    if ((people && reshare) || (lives && (people || reshare)) || (everyStep && !reshare)) {
      throw new CommandFailure(
          ExitCode.LOCAL, "choose one of --lives, --people, --reshare and --reshare --every-step");
    }
    if (noDealer && !(lives && Sodium.isUsable())) {
      throw new CommandFailure(
          ExitCode.LOCAL, lives ? Sodium.MISSING : "--no-dealer needs --lives");
    }
    seeds = wanted != null ? wanted : everyStep ? Long.MAX_VALUE : DEFAULT_SEEDS;
    if (seeds < 1 || threads < 1 || threads > MOST_THREADS) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--seeds must be at least 1 and --threads 1 to " + MOST_THREADS);
    }
    if (System.getProperty(LOG_LEVEL) == null) {
      System.setProperty(LOG_LEVEL, "OFF");
    }
    if (everyStep) {
      int steps = ReshareCrashes.steps().size();
      if (from < 1 || from > steps) {
        throw new CommandFailure(ExitCode.LOCAL, "with --every-step, --from must be 1 to " + steps);
      }
      seeds = Math.min(seeds, steps - from + 1);
    }
    return (trace ? traced() : many()).code();
  }

  private Outcome run(long seed, @Nullable Consumer<String> reader) {
    if (lives) {
      return noDealer ? Life.runWithoutDealer(seed, reader) : Life.run(seed, reader);
    }
    if (reshare) {
      return everyStep ? ReshareCrashes.crash(seed, reader) : ReshareSimulation.run(seed, reader);
    }
    return people ? PeopleSimulation.run(seed, reader) : Simulation.run(seed, reader);
  }

  private ExitCode traced() {
    Outcome outcome = run(from, Console::print);
    Console.say(
        "seed %d: %s (digest %s)"
            .formatted(from, outcome.broken().orElse("everything held"), outcome.digest()));
    return outcome.broken().isEmpty() ? ExitCode.DONE : ExitCode.INTEGRITY;
  }

  private ExitCode many() throws InterruptedException {
    Runs runs =
        Runs.of(
            seed -> run(seed, null), from, seeds, threads, seconds, MOST_BROKEN, this::progress);
    if (format.equals("json")) {
      Console.json(runs);
    } else {
      Console.print(
          String.format(
              Locale.ROOT,
              "%d seeds from %d: %d documents signed, %d seeds broken, %.0f s",
              runs.seeds(),
              runs.from(),
              runs.signed(),
              runs.broken().size(),
              runs.millis() / 1e3));
      runs.broken().forEach(broken -> Console.print(broken.shown() + options()));
    }
    return runs.broken().isEmpty() ? ExitCode.DONE : ExitCode.INTEGRITY;
  }

  private String options() {
    return (lives ? " --lives" : "")
        + (noDealer ? " --no-dealer" : "")
        + (people ? " --people" : "")
        + (reshare ? " --reshare" : "")
        + (everyStep ? " --every-step" : "");
  }

  private void progress(long done) {
    if (done % 1000 == 0 && done < seeds) {
      Console.say(done + " of " + seeds + " seeds");
    }
  }
}
