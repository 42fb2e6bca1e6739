package io.countersign.coordinator.internal.health;

import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.ServerProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A failure detector that derives {@link Health} from each party's latest report. A party that is
 * silent for too long is unreachable; time during which this process itself was stalled does not
 * count. Not thread-safe.
 */
public final class ProbeTracker {
  /** Stalls of this process that are shorter than this are ignored. */
  private static final Duration DELAY = Duration.ofMillis(100);

  static final int ARMING_ANSWERS = 20;

  /** A device that has reported no lock is asked again once per this many probes. */
  private static final int PROBES_PER_LOCKS = 10;

  private final Ring ring;
  private final CoordinatorLimits limits;
  private final InstantSource monotonicClock;
  private final Map<String, Health.Device> devices = new HashMap<>();
  private final Map<String, Health.Node> nodes = new HashMap<>();
  private final Map<String, Health.Server> servers = new HashMap<>();
  private final Map<String, Health.Halted> halted = new HashMap<>();
  private final Map<String, Long> answered = new HashMap<>();

  /** By party: the part of its current silence that is due to stalls of this process. */
  private final Map<String, Duration> forgiven = new HashMap<>();

  /** By device: consecutive replies without an open share. */
  private final Map<String, Long> unarmed = new HashMap<>();

  private LockReports locks = LockReports.NONE;
  private Instant ticked;

  public ProbeTracker(Ring ring, CoordinatorLimits limits, InstantSource monotonicClock) {
    this.ring = ring;
    this.limits = limits;
    this.monotonicClock = monotonicClock;
    this.ticked = monotonicClock.instant();
  }

  /**
   * Discounts time during which this process was paused or overloaded, since replies were queued
   * meanwhile. A party that was already unreachable stays so. Call this once per probe interval.
   */
  public void forgiveOwnDelay() {
    Instant now = monotonicClock.instant();
    Duration late = Duration.between(ticked, now).minus(limits.probeInterval());
    ticked = now;
    if (late.compareTo(DELAY) < 0) {
      return;
    }
    devices.forEach((name, d) -> forgive(d.reachable(), name, d.lastAnswer(), now, late));
    nodes.forEach((name, n) -> forgive(n.reachable(), name, n.lastAnswer(), now, late));
  }

  private void forgive(boolean there, String name, Instant answered, Instant now, Duration late) {
    if (there) {
      Duration silent = Duration.between(answered, now);
      forgiven.merge(name, silent.compareTo(late) < 0 ? silent : late, Duration::plus);
    }
  }

  /** Returns true if the device or approvers' node is reachable and has replied recently. */
  public boolean isPresent(String party) {
    Health.Device device = devices.get(party);
    if (device != null) {
      return device.reachable() && answeredLately(party, device.lastAnswer());
    }
    Health.Node node = nodes.get(party);
    return node != null && node.reachable() && answeredLately(party, node.lastAnswer());
  }

  private boolean answeredLately(String party, Instant lastAnswer) {
    return isWithin(
        limits.reachableFor(), silentSince(party, lastAnswer), monotonicClock.instant());
  }

  /** Returns the start of a party's silence, corrected for this process's stalls. */
  private Instant silentSince(String name, Instant lastAnswer) {
    return lastAnswer.plus(forgiven.getOrDefault(name, Duration.ZERO));
  }

  /**
   * Processes a reply to a probe.
   *
   * @param probe id of the latest probe sent
   * @return true if the reply was accepted
   */
  public boolean answered(String from, WireMessage answer, long probe) {
    Instant now = monotonicClock.instant();
    if (answer instanceof DeviceProtocol.DeviceState state
        && state.device().equals(from)
        && isFirst(from, state.id(), probe)) {
      Health.Device before = devices.get(from);
      Instant upSince = before != null && before.reachable() ? before.upSince() : now;
      devices.put(from, new Health.Device(true, false, now, upSince, usable(state)));
      halted.remove(from);
      forgiven.remove(from);
      return true;
    }
    if (answer instanceof AgentProtocol.AgentState state
        && state.node().equals(from)
        && isFirst(from, state.id(), probe)) {
      Health.Node before = nodes.get(from);
      Instant upSince = before != null && before.reachable() ? before.upSince() : now;
      nodes.put(from, new Health.Node(true, now, upSince, state));
      halted.remove(from);
      forgiven.remove(from);
      return true;
    }
    if (answer instanceof DeviceProtocol.Halted stopped && isFirst(from, stopped.id(), probe)) {
      halted(from, stopped.reason());
      return true;
    }
    if (answer instanceof AgentProtocol.AgentHalted stopped && isFirst(from, stopped.id(), probe)) {
      halted(from, stopped.reason());
      return true;
    }
    return false;
  }

  /**
   * Returns true if a device has replied without open shares only a few times, so it may still be
   * arming. One more reply to the same probe is then accepted.
   */
  public boolean mayBeArming(String device) {
    Health.Device known = devices.get(device);
    if (known == null || !known.reachable() || !known.state().keys().isEmpty()) {
      unarmed.remove(device);
      return false;
    }
    if (unarmed.merge(device, 1L, Long::sum) > ARMING_ANSWERS) {
      return false;
    }
    answered.merge(device, -1L, Long::sum);
    return true;
  }

  /**
   * Hides the keys of a device whose configuration record differs from ours, so that it is not used
   * (I3).
   */
  private DeviceProtocol.DeviceState usable(DeviceProtocol.DeviceState state) {
    return state.ring() == ring.sequence() && state.ringHash().equals(ring.hash())
        ? state
        : state.withoutKeys();
  }

  /**
   * Returns true for a party's first reply to a recent probe. Duplicates are ignored, and so are
   * late replies, which say nothing about the present.
   */
  private boolean isFirst(String from, long id, long probe) {
    long probesInTime = limits.reachableFor().dividedBy(limits.probeInterval()) + 1;
    if (id > probe || id <= probe - probesInTime || id <= answered.getOrDefault(from, 0L)) {
      return false;
    }
    answered.put(from, id);
    return true;
  }

  /** Marks a party as halted, and therefore unreachable. */
  public void halted(String party, String reason) {
    Instant now = monotonicClock.instant();
    Instant before = now.minus(limits.reachableFor()).minusMillis(1);
    halted.put(party, new Health.Halted(now, reason));
    forgiven.remove(party);
    devices.computeIfPresent(
        party, (name, d) -> new Health.Device(false, true, before, d.upSince(), d.state()));
    nodes.computeIfPresent(party, (name, n) -> n.at(false, before));
  }

  /** Stores the report of a device's message server. */
  public void serverReported(String device, ServerProtocol.ServerState state) {
    servers.put(device, new Health.Server(monotonicClock.instant(), state));
  }

  /**
   * Stores a device's report of its locked shares. The report names no record, so it counts as made
   * under that of the device's last reply to a probe.
   */
  public void locksReported(String device, DeviceProtocol.Locks report) {
    Health.Device known = devices.get(device);
    locks = locks.with(device, known == null ? -1 : known.state().ring(), report, ring);
  }

  /** Returns the question about locked shares that accompanies a device's probe, if any. */
  public Optional<DeviceProtocol.AskLocks> askLocks(String device) {
    return locks.question(device, ring, answered.getOrDefault(device, 0L) % PROBES_PER_LOCKS == 0);
  }

  /** Counts any other message from a reachable party as a sign of life. */
  public void heard(String from) {
    Instant now = monotonicClock.instant();
    forgiven.remove(from);
    Health.Device device = devices.get(from);
    if (device != null && device.reachable()) {
      devices.put(
          from, new Health.Device(true, device.late(), now, device.upSince(), device.state()));
    }
    Health.Node node = nodes.get(from);
    if (node != null && node.reachable()) {
      nodes.put(from, node.at(true, now));
    }
  }

  /** Applies the timeouts and returns the current snapshot. */
  public Health health() {
    Instant now = monotonicClock.instant();
    Duration lateAfter = limits.probeInterval().multipliedBy(2);
    devices.replaceAll((name, d) ->
        new Health.Device(
            isWithin(limits.reachableFor(), silentSince(name, d.lastAnswer()), now)
                && !isRevoked(name),
            !isWithin(lateAfter, silentSince(name, d.lastAnswer()), now),
            d.lastAnswer(),
            d.upSince(),
            d.state()));
    nodes.replaceAll((name, n) ->
        n.at(
            isWithin(limits.reachableFor(), silentSince(name, n.lastAnswer()), now)
                && !isRevoked(name),
            n.lastAnswer()));
    servers.values().removeIf(s -> !isWithin(limits.reachableFor(), s.lastAnswer(), now));
    halted.values().removeIf(h -> !isWithin(limits.reachableFor(), h.lastAnswer(), now));
    return new Health(devices, nodes, servers, halted, locks, List.of());
  }

  private boolean isRevoked(String party) {
    return ring.revokes(party);
  }

  private static boolean isWithin(Duration time, Instant then, Instant now) {
    return Duration.between(then, now).compareTo(time) <= 0;
  }
}
