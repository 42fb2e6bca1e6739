package io.countersign.deploy.simulate;

import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.guard.Mark;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The check of I5 against the true time. A device does not act after {@code disarm-after} without
 * enough heartbeat sources. It is erased when it has run for {@code erase-after} without them, and
 * not before: time during which it was down or stalled does not count.
 */
final class SilenceWitness {
  /** What clocks and delays may hide, and the pause between two looks of a guard. */
  private static final Duration SLACK = Duration.ofSeconds(4);

  /** A wall clock that is ahead by so much makes beats look older by as much. */
  private static final Duration WRONG_CLOCK = Duration.ofSeconds(8);

  private static final BinaryOperator<Duration> LONGER =
      BinaryOperator.maxBy(Comparator.naturalOrder());

  private final Trace trace;
  private final Timeline timeline;
  private final KnownRing known;
  private final Map<String, Observed> devices = new HashMap<>();

  /** The observations of one device. */
  private static final class Observed {
    /** When each source issued the last beat that reached any process of the device. */
    private final Map<String, Duration> heard = new HashMap<>();

    /** The same for the current process alone. */
    private final Map<String, Duration> heardByProcess = new HashMap<>();

    /** Recent values of {@link #running} by time: a beat may come too late to be taken. */
    private final NavigableMap<Duration, Duration> recent = new TreeMap<>();

    /** Silence while the guard ran. */
    private Duration running = Duration.ZERO;

    /** The time of the last look, if the guard ran then. */
    private @Nullable Duration ranAt;

    private @Nullable DeviceNode node;
    private boolean destroyed;
  }

  SilenceWitness(Trace trace, Timeline timeline, KnownRing known) {
    this.trace = trace;
    this.timeline = timeline;
    this.known = known;
  }

  private Observed observed(String device) {
    return devices.computeIfAbsent(device, name -> new Observed());
  }

  void beats(String device, String source, Duration issued) {
    Observed seen = observed(device);
    seen.heard.merge(source, issued, LONGER);
    seen.heardByProcess.merge(source, issued, LONGER);
    Duration silence = silence(device, seen.heardByProcess);
    if (silence.compareTo(seen.running) < 0) {
      seen.running = silence;
    }
  }

  /** A device's process begins. It goes on from the mark that reached its disk. */
  void begins(String device) {
    Optional<Mark> mark =
        Optional.ofNullable(observed(device).node).flatMap(node -> node.disk().mount().mark());
    begins(device, mark.map(Mark::silence).orElse(Duration.ZERO));
  }

  void begins(String device, Duration marked) {
    Observed seen = observed(device);
    seen.heardByProcess.clear();
    seen.ranAt = timeline.now();
    seen.running = marked;
  }

  /** A device opens its shares. */
  void arms(String device) {
    if (observed(device).heardByProcess.size() < policy(device).need()) {
      trace.broken("I5", device, "opens its shares before it has heard enough sources");
    }
  }

  private HeartbeatPolicy policy(String device) {
    return known.ring().guard(device).orElseThrow().heartbeat();
  }

  private Duration silence(String device, Map<String, Duration> heard) {
    Duration last =
        heard.values().stream()
            .sorted(Comparator.reverseOrder())
            .skip(policy(device).need() - 1)
            .findFirst()
            .orElse(Duration.ZERO);
    return timeline.now().minus(last);
  }

  /** A device lets something go that it made with its share or vouches for. */
  void acts(String device) {
    Duration silence = silence(device, observed(device).heard);
    if (silence.compareTo(policy(device).disarmAfter().plus(SLACK)) > 0) {
      trace.broken("I5", device, "acts after " + silence + " without its heartbeat");
    }
  }

  /** A device destroys its shares. Only the first time is judged: it may repeat that. */
  void destroys(String device) {
    Observed seen = observed(device);
    if (seen.destroyed) {
      return;
    }
    seen.destroyed = true;
    Duration running = seen.recent.values().stream().reduce(seen.running, LONGER);
    HeartbeatPolicy policy = policy(device);
    if (!policy.erases()
        || running.compareTo(policy.eraseAfter().minus(SLACK).minus(WRONG_CLOCK)) < 0) {
      trace.broken("I5", device, "is erased after running " + running + " without its heartbeat");
    }
  }

  /** A device has ended as erased, possibly before it was seen to destroy anything. */
  void erased(String device) {
    destroys(device);
  }

  /** To be called every second or so. */
  void look(DeviceNode device) {
    observed(device.name()).node = device;
    if (device.isErased()) {
      erased(device.name());
    } else {
      look(device.name(), device.isGuarded());
    }
  }

  void look(String name, boolean guardRuns) {
    Observed seen = observed(name);
    if (!guardRuns) {
      seen.ranAt = null;
      return;
    }
    Duration now = timeline.now();
    if (seen.ranAt != null) {
      seen.running = seen.running.plus(now.minus(seen.ranAt));
    }
    seen.ranAt = now;
    seen.recent.put(now, seen.running);
    seen.recent.headMap(now.minus(SLACK)).clear();
    HeartbeatPolicy policy = policy(name);
    if (policy.erases()
        && !seen.destroyed
        && seen.running.compareTo(policy.eraseAfter().plus(SLACK)) > 0) {
      trace.broken(
          "I5", name, "has its shares after running " + seen.running + " without its heartbeat");
    }
  }
}
