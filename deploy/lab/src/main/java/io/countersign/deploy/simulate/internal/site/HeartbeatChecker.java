package io.countersign.deploy.simulate.internal.site;

import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.runtime.Timeline;
import io.countersign.deploy.simulate.internal.runtime.Trace;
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
 * Checks the heartbeat guarantee (I5) against true time. A device must not act after {@code
 * disarm-after} without enough heartbeat sources. It must erase once it has run for {@code
 * erase-after} without them, and not before; time spent down or stalled does not count.
 */
final class HeartbeatChecker {
  /** The tolerance for clock error, message delay and the guard's polling interval. */
  private static final Duration SLACK = Duration.ofSeconds(4);

  /** The most by which a wall clock can be ahead, which makes heartbeats look that much older. */
  private static final Duration WRONG_CLOCK = Duration.ofSeconds(8);

  private static final BinaryOperator<Duration> LONGER =
      BinaryOperator.maxBy(Comparator.naturalOrder());

  private final Trace trace;
  private final Timeline timeline;
  private final FixtureRing known;
  private final Map<String, Observed> devices = new HashMap<>();

  /** The observations of one device. */
  private static final class Observed {
    /** The send time of each source's last heartbeat that reached any incarnation of the device. */
    private final Map<String, Duration> heard = new HashMap<>();

    /** Like {@link #heard}, but for the current incarnation only. */
    private final Map<String, Duration> heardByProcess = new HashMap<>();

    /**
     * Recent values of {@link #running} by time, because a heartbeat may arrive too late to prevent
     * erasure.
     */
    private final NavigableMap<Duration, Duration> recent = new TreeMap<>();

    /** The time for which the guard has run without enough heartbeats. */
    private Duration running = Duration.ZERO;

    /** The time of the last sample, if the guard was running then. */
    private @Nullable Duration ranAt;

    private @Nullable DeviceNode node;
    private boolean destroyed;
  }

  HeartbeatChecker(Trace trace, Timeline timeline, FixtureRing known) {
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

  /** Called when a device starts. Its silence continues from the mark saved on its disk. */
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

  /** Checks that a device opening its shares has heard enough sources. */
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

  /** Checks that a device sending a vote or a result has had heartbeats recently enough. */
  void acts(String device) {
    if (known.ring().guard(device).isEmpty()) {
      return;
    }
    Duration silence = silence(device, observed(device).heard);
    if (silence.compareTo(policy(device).disarmAfter().plus(SLACK)) > 0) {
      trace.broken("I5", device, "acts after " + silence + " without its heartbeat");
    }
  }

  /**
   * Checks that a device does not destroy its shares too early. Only the first time is checked,
   * because erasure may be repeated.
   */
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

  /**
   * Called when a device has exited as erased, possibly without having been seen to destroy its
   * shares.
   */
  void erased(String device) {
    destroys(device);
  }

  /** Samples a device's state. Call about once a second. */
  void look(DeviceNode device) {
    observed(device.name()).node = device;
    if (device.isErased()) {
      erased(device.name());
    } else if (known.ring().guard(device.name()).isPresent()) {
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
