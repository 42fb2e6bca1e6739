package io.countersign.deploy.drill;

import io.countersign.deploy.ceremony.PrimeSearch;
import io.countersign.deploy.drill.DrillReport.KindResult;
import io.countersign.deploy.guard.BootClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Tests the heartbeat guarantee (I5) on real processes: how soon devices disarm and erase after
 * losing their heartbeats, whether packet loss disarms them, and how much CPU the guard uses.
 *
 * <p>It kills the heartbeat sources of a device that uses its share continuously, and watches its
 * log and disk. The device must disarm after 1.2 to 1.6 s, and erase after 3.5 to 6 s, with a
 * heartbeat every 300 ms. A trial fails if it:
 *
 * <ul>
 *   <li>uses a share more than 100 ms past its limit;
 *   <li>disarms or erases over 1 s late;
 *   <li>erases over 1 s early, or while heartbeats arrive.
 * </ul>
 *
 * <p>After a stop or restart, lateness counts from when the process runs again, and the erase limit
 * moves by the pause, with 2 s of tolerance. If a device erases before it ever arms, the machine
 * was too busy, and the trial is repeated.
 */
public final class HeartbeatDrill {
  /** The limit on an idle device's guard, in percent of one core. */
  static final double COST_MOST = 1.0;

  private static final int HOSTS = 4;
  private static final int DEVICES = 8;
  private static final int SOURCES = 3;
  private static final int REPEATED_MOST = 10;
  private static final int MAX_FAILURES_SHOWN = 20;

  private final Settings settings;
  private final Optional<FakeTime> fakeTime;
  private final Consumer<String> progress;
  private final Clock clock;

  /**
   * The parameters of the drill.
   *
   * @param trials the number of trials, at least 0
   * @param kinds the kinds of trial to run
   * @param lossDevices the number of devices behind a lossy network, 0 to 60
   * @param lossSeconds the time for which they are observed
   * @param keep true to keep the devices' files afterwards
   * @param steady true to measure packet loss and CPU cost
   */
  public record Settings(
      int trials,
      List<Kind> kinds,
      int lossDevices,
      double lossSeconds,
      boolean steady,
      boolean keep,
      long seed) {
    public Settings {
      kinds = List.copyOf(kinds);
      if (trials < 0 || (trials > 0 && kinds.isEmpty())) {
        throw new IllegalArgumentException(
            "the number of trials must not be negative, and trials need at least one kind");
      }
    }
  }

  /**
   * Creates the drill.
   *
   * @param fakeTime libfaketime, for the kinds that shift clocks
   * @param progress receives progress messages
   */
  public HeartbeatDrill(
      Settings settings, Optional<FakeTime> fakeTime, Consumer<String> progress, Clock clock) {
    this.settings = settings;
    this.fakeTime = fakeTime;
    this.progress = progress;
    this.clock = clock;
  }

  /**
   * Runs the drill.
   *
   * @param home the directory in which a temporary ring is created. It is removed afterwards,
   *     unless the drill fails
   * @throws IOException if the processes do not start
   * @throws InterruptedException if the caller is interrupted; no process is left running
   */
  public DrillReport run(Path home) throws IOException, InterruptedException {
    return DrillFolder.run(home, settings.keep(), progress, clock, this::runIn);
  }

  private DrillReport runIn(Path folder, Consumer<String> say)
      throws IOException, InterruptedException {
    say.accept("creating a temporary ring in " + folder + ", for seed " + settings.seed());
    try (ThrowAwayRing ring =
        ThrowAwayRing.make(folder, DEVICES, SOURCES, new PrimeSearch(say), clock)) {
      DrillContext place =
          new DrillContext(folder, ring, BootClock.ofThisMachine(clock), clock, settings.keep());
      List<Trial> trials = new ArrayList<>();
      List<String> failures = new ArrayList<>();
      int before = trials(place, trials, failures, say);
      Optional<SteadyStateDrill.Result> steady = Optional.empty();
      if (settings.steady()) {
        say.accept("measuring the guard's CPU cost and its tolerance of packet loss");
        try {
          steady =
              Optional.of(
                  new SteadyStateDrill(place, new SplittableRandom(settings.seed()))
                      .run(settings.lossDevices(), settings.lossSeconds()));
        } catch (IOException e) {
          // Still report the results of the trials.
          failures.add("loss and cost were not measured: " + e.getMessage());
        }
      }
      return report(trials, before, steady, failures);
    }
  }

  private int trials(
      DrillContext place, List<Trial> trials, List<String> failures, Consumer<String> say)
      throws IOException, InterruptedException {
    SplittableRandom random = new SplittableRandom(settings.seed());
    int before = 0;
    int next = 0;
    int repeated = 0;
    while (trials.size() < settings.trials()) {
      int left = settings.trials() - trials.size();
      int devices = Math.min(DEVICES, (left + HOSTS - 1) / HOSTS);
      int hosts = Math.min(HOSTS, (left + devices - 1) / devices);
      List<Kind> kinds = new ArrayList<>();
      for (int i = 0; i < hosts; i++) {
        kinds.add(settings.kinds().get(next++ % settings.kinds().size()));
      }
      try {
        TrialBatch.Result result =
            new TrialBatch(place, fakeTime, random.split()).run(kinds, devices);
        trials.addAll(result.trials());
        before += result.disarmsBefore();
      } catch (MachineTooBusyException e) {
        repeated++;
        say.accept("the machine is too busy, repeating a batch of trials: " + e.getMessage());
        if (repeated > REPEATED_MOST) {
          throw e;
        }
      } catch (GuardViolationException e) {
        failures.add(String.valueOf(e.getMessage()));
        return before;
      }
      say.accept(trials.size() + " of " + settings.trials() + " trials");
    }
    return before;
  }

  private DrillReport report(
      List<Trial> trials,
      int before,
      Optional<SteadyStateDrill.Result> steady,
      List<String> failures) {
    return report(settings, trials, before, steady, failures);
  }

  /** Checks the measurements against their limits and builds the report. */
  static DrillReport report(
      Settings settings,
      List<Trial> trials,
      int before,
      Optional<SteadyStateDrill.Result> steady,
      List<String> found) {
    List<String> failures = new ArrayList<>(found);
    List<String> faults = trials.stream().flatMap(trial -> trial.faults().stream()).toList();
    failures.addAll(faults.subList(0, Math.min(MAX_FAILURES_SHOWN, faults.size())));
    if (faults.size() > MAX_FAILURES_SHOWN) {
      failures.add(faults.size() - MAX_FAILURES_SHOWN + " more");
    }
    steady
        .flatMap(SteadyStateDrill.Result::loss)
        .filter(loss -> loss.falseDisarms() > 0)
        .ifPresent(loss -> failures.add(loss.falseDisarms() + " false disarms"));
    steady
        .map(SteadyStateDrill.Result::cost)
        .filter(cost -> cost.percentOfCore() >= COST_MOST)
        .ifPresent(cost ->
            failures.add(
                String.format(
                    Locale.ROOT,
                    "guarding costs %.2f %% of a core, need less than %.0f %%",
                    cost.percentOfCore(),
                    COST_MOST)));
    List<KindResult> kinds = new ArrayList<>();
    for (Kind kind : settings.kinds()) {
      List<Trial> these = trials.stream().filter(trial -> trial.kind() == kind).toList();
      if (!these.isEmpty()) {
        kinds.add(KindResult.of(kind.label(), these));
      }
    }
    return new DrillReport(
        settings.seed(),
        kinds,
        KindResult.of("all", trials),
        before,
        steady.flatMap(SteadyStateDrill.Result::loss).orElse(null),
        steady.map(SteadyStateDrill.Result::cost).orElse(null),
        List.of(),
        failures);
  }
}
