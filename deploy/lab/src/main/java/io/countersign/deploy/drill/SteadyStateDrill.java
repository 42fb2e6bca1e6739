package io.countersign.deploy.drill;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.drill.DrillReport.Cost;
import io.countersign.deploy.drill.DrillReport.Loss;
import io.countersign.deploy.drill.Trace.Slot;
import io.countersign.deploy.local.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Measures guards while heartbeats keep arriving, with a local ring's default settings. First
 * compares the CPU use of an idle guarded device with an unguarded one; then watches devices behind
 * a lossy network for false disarms.
 *
 * <p>The guarded device receives thousands of heartbeats before it is measured, so that JIT
 * compilation is not counted as a running cost.
 */
final class SteadyStateDrill {
  /** The defaults of {@code countersign up --machines}. */
  static final Duration PERIOD = Duration.ofSeconds(1);

  static final Duration DISARM_AFTER = Duration.ofSeconds(30);
  static final Duration ERASE_AFTER = Duration.ofDays(1);
  static final double LOSS = 0.3;

  private static final int HOSTS = 4;

  /** The heartbeat period during warm-up, short so that JIT compilation finishes quickly. */
  private static final Duration QUICK = Duration.ofMillis(100);

  private static final long WARM_UP = 60_000;
  private static final long SETTLE = 5_000;
  private static final long COST = 30_000;
  private static final FaultSchedule QUIET = new FaultSchedule(Kind.SILENCE, 0, 0, 0, 0);

  private final DrillContext place;
  private final RandomGenerator random;

  SteadyStateDrill(DrillContext place, RandomGenerator random) {
    this.place = place;
    this.random = random;
  }

  /** The measured results. */
  record Result(Optional<Loss> loss, Cost cost) {}

  /**
   * Runs both measurements.
   *
   * @param devices the number of devices behind the lossy network; 0 skips that part
   * @param seconds the time for which they are observed
   */
  Result run(int devices, double seconds) throws IOException, InterruptedException {
    Path folder = PrivateFiles.temporary(place.folder(), "steady-");
    List<Process> sources = new ArrayList<>();
    List<ScheduledHost> lossy = new ArrayList<>();
    List<ScheduledHost> idle = new ArrayList<>();
    try {
      Cost cost = cost(folder, sources, idle);
      return new Result(
          devices == 0
              ? Optional.empty()
              : Optional.of(lose(folder, devices, seconds, sources, lossy)),
          cost);
    } finally {
      lossy.forEach(ScheduledHost::close);
      idle.forEach(ScheduledHost::close);
      end(sources);
    }
  }

  /**
   * Measures the guard's CPU cost with nothing else running, because wake-ups cost more on a busy
   * machine.
   */
  private Cost cost(Path folder, List<Process> sources, List<ScheduledHost> idle)
      throws IOException, InterruptedException {
    List<NodeConfig.Target> targets = new ArrayList<>();
    Iterator<Endpoint> addresses = DrillContext.addresses(2);
    ScheduledHost guarded =
        alone(folder.resolve("guarded"), addresses.next(), targets, List.of("--idle"));
    ScheduledHost bare =
        alone(
            folder.resolve("bare"),
            addresses.next(),
            new ArrayList<>(),
            List.of("--idle", "--bare"));
    idle.addAll(List.of(guarded, bare));
    sources.addAll(sources(QUICK, targets));
    place.start(idle, /* inTurn= */ false);
    place.pauseUntil(place.now() + WARM_UP);
    end(sources);
    sources.addAll(sources(PERIOD, targets));
    place.pauseUntil(place.now() + SETTLE);
    long begin = place.now();
    double guardedBefore = guarded.process().cpuMilliseconds();
    double bareBefore = bare.process().cpuMilliseconds();
    place.pauseUntil(begin + COST);
    long end = place.now();
    double guardedSpent = guarded.process().cpuMilliseconds() - guardedBefore;
    double bareSpent = bare.process().cpuMilliseconds() - bareBefore;
    for (ScheduledHost host : idle) {
      if (!host.process().isAlive()) {
        throw new IOException(
            "a process exited while its CPU cost was being measured; see its host.out");
      }
    }
    idle.forEach(ScheduledHost::close);
    idle.clear();
    end(sources);
    return new Cost(
        (end - begin) / 1e3,
        guardedSpent,
        bareSpent,
        100 * (guardedSpent - bareSpent) / (end - begin));
  }

  private Loss lose(
      Path folder, int devices, double seconds, List<Process> sources, List<ScheduledHost> lossy)
      throws IOException, InterruptedException {
    try (LossyRelay relay = new LossyRelay(LOSS, place.ring().need(), random)) {
      List<NodeConfig.Target> targets = new ArrayList<>();
      Iterator<Endpoint> addresses = DrillContext.addresses(devices);
      for (int h = 0; h < Math.min(HOSTS, devices); h++) {
        List<ObservedDevice> subjects = new ArrayList<>();
        Path host = folder.resolve("host-" + h);
        for (int i = h; i < devices; i += HOSTS) {
          Endpoint address = addresses.next();
          targets.add(place.target(i, relay.to(address)));
          subjects.add(place.device(host, i, address, DISARM_AFTER, ERASE_AFTER));
        }
        lossy.add(hosted(host, List.of(), subjects));
      }
      relay.start();
      sources.addAll(sources(PERIOD, targets));
      place.start(lossy, /* inTurn= */ false);
      place.awaitArmed(lossy);
      long begin = place.now();
      place.pauseUntil(begin + Math.round(1000 * seconds));
      return loss(relay, lossy, (place.now() - begin) / 1e3);
    }
  }

  private List<Process> sources(Duration period, List<NodeConfig.Target> targets)
      throws IOException {
    List<Process> started = new ArrayList<>();
    for (String source : place.ring().sources()) {
      started.add(place.ring().start(source, period, targets));
    }
    return started;
  }

  private static void end(List<Process> sources) throws InterruptedException {
    sources.forEach(Process::destroyForcibly);
    for (Process source : sources) {
      source.waitFor();
    }
    sources.clear();
  }

  private ScheduledHost alone(
      Path folder, Endpoint address, List<NodeConfig.Target> targets, List<String> options)
      throws IOException {
    targets.add(place.target(0, address));
    ObservedDevice subject = place.device(folder, 0, address, DISARM_AFTER, ERASE_AFTER);
    return hosted(folder, options, List.of(subject));
  }

  private static ScheduledHost hosted(
      Path folder, List<String> options, List<ObservedDevice> subjects) {
    return new ScheduledHost(
        new HostProcess(folder, options, !options.isEmpty(), Map.of()),
        folder.resolve("clock"),
        QUIET,
        subjects);
  }

  private Loss loss(LossyRelay relay, List<ScheduledHost> lossy, double watched)
      throws IOException {
    int devices = 0;
    long disarms = 0;
    for (ScheduledHost host : lossy) {
      for (ObservedDevice subject : host.subjects()) {
        devices++;
        disarms += Math.max(subject.trace().get(Slot.SHUT), subject.disarms());
        if (!subject.isArmed(place.now(), 1000)) {
          disarms = Math.max(disarms, 1);
        }
      }
    }
    return new Loss(
        devices,
        watched,
        devices * watched / 60,
        relay.passed() + relay.dropped(),
        relay.dropped(),
        relay.longestSilence(),
        disarms);
  }
}
