package io.countersign.service.internal.node;

import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.guard.BeatOpener;
import io.countersign.protocol.guard.BeatRefused;
import io.countersign.protocol.guard.Heartbeat;
import io.countersign.protocol.guard.Mark;
import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows a service's heartbeats with the state machine of a device's guard. It saves nothing,
 * because a restarted service is sealed anyway. Thread-safe.
 */
final class HeartbeatGuard implements AutoCloseable {
  private final Supplier<Optional<GuardPolicy>> recorded;
  private final BeatOpener opener;
  private final Octets software;
  private final Supplier<Reading> clock;
  private @Nullable Watch watch;
  private String refusal = "";

  /** Stays set until it is reported, so that a gap counts even if heartbeats resume at once. */
  private boolean lapsed;

  private boolean closed;

  private record Watch(Heartbeat machine, Heartbeat.State state) {}

  /**
   * @param recorded the service's guard policy in the current record
   * @param opener closed with this object
   * @param software the hash of the software that this process runs
   */
  HeartbeatGuard(
      Supplier<Optional<GuardPolicy>> recorded,
      BeatOpener opener,
      Octets software,
      Supplier<Reading> clock) {
    this.recorded = recorded;
    this.opener = opener;
    this.software = software;
    this.clock = clock;
  }

  synchronized void receive(byte[] datagram) {
    Reading now = clock.get();
    Watch current = advance(now);
    if (closed || current == null || BeatOpener.isHead(datagram)) {
      return;
    }
    try {
      Heartbeat.State next =
          current.machine().beat(current.state(), opener.open(datagram), now).state();
      opener.accepted(next.counters());
      watch = new Watch(current.machine(), next);
      refusal = "";
    } catch (BeatRefused e) {
      refusal = "; the last datagram was refused (" + e.check() + ")";
    }
  }

  /** Returns why the service must be sealed, if it must. Call it at least once a second. */
  synchronized Optional<String> silence() {
    Watch current = advance(clock.get());
    if (current == null || (!lapsed && current.state().phase() == Heartbeat.Phase.ARMED)) {
      return Optional.empty();
    }
    lapsed = false;
    HeartbeatPolicy policy = current.machine().policy();
    return Optional.of(
        "no heartbeats from %d of %s within %d ms%s"
            .formatted(policy.need(), policy.sources(), policy.disarmAfter().toMillis(), refusal));
  }

  private @Nullable Watch advance(Reading now) {
    watch = recorded.get().map(policy -> ticked(under(policy.heartbeat(), now), now)).orElse(null);
    return watch;
  }

  private Watch under(HeartbeatPolicy policy, Reading now) {
    if (watch == null) {
      Heartbeat machine = new Heartbeat(policy, software);
      return new Watch(machine, machine.begin(Mark.of(now, Duration.ZERO, Map.of(), false), now));
    }
    Heartbeat machine = watch.machine();
    return machine.policy().equals(policy)
        ? watch
        : new Watch(machine.under(policy), machine.handedOver(watch.state(), now));
  }

  private Watch ticked(Watch before, Reading now) {
    Heartbeat.Outcome outcome = before.machine().tick(before.state(), now);
    lapsed |= outcome.change().isPresent();
    return new Watch(before.machine(), outcome.state());
  }

  @Override
  public synchronized void close() {
    closed = true;
    opener.close();
  }
}
