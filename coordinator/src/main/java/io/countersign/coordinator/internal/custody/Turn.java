package io.countersign.coordinator.internal.custody;

import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.log.LogEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The context of one step of the driver, and the effects that it has produced so far. */
final class Turn {
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);

  private final CustodyDriver.Context context;
  private final List<CustodyEffect> effects = new ArrayList<>();

  Turn(CustodyDriver.Context context) {
    this.context = context;
  }

  Ring ring() {
    return context.ring();
  }

  Instant wallClock() {
    return context.wallClock();
  }

  /** Returns the time on the monotonic clock. */
  Instant now() {
    return context.monotonicNow();
  }

  boolean hasPassed(Duration time, Instant since) {
    return !now().isBefore(since.plus(time));
  }

  /** Returns the end of a pause that doubles with each failure, up to a limit. */
  Instant pauseAfter(int failures) {
    Duration pause = FIRST_PAUSE.multipliedBy(1L << Math.min(failures - 1, 20));
    return now().plus(pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE);
  }

  boolean isUp(String device) {
    return context.health().device(device).filter(Health.Device::reachable).isPresent();
  }

  /** Returns true if the device is up and has this coordinator's configuration record. */
  boolean isCurrent(String device) {
    return isUp(device)
        && context
            .health()
            .device(device)
            .filter(d -> d.state().ringHash().equals(ring().hash()))
            .isPresent();
  }

  /** Returns true if a device reports a shut lock that has too few cards in force. */
  boolean hasLostLock(String device, String key) {
    return context.health().locks().isLost(device, key);
  }

  /** Returns the wait for a device's locked share, with the next step. */
  CustodyView.Wait locked(String device, String key) {
    return new CustodyView.Wait(
        device, "locked", context.health().locks().hint(ring(), device, key));
  }

  /** Returns the running devices whose restore no record lists, with the time of their return. */
  Map<String, Instant> restored() {
    String label = DeviceCondition.RESTORE_UNCONFIRMED.label();
    Map<String, Instant> restored = new TreeMap<>();
    context
        .health()
        .devices()
        .forEach((name, device) -> {
          if (device.reachable()
              && device.state().alarms().stream().anyMatch(alarm -> alarm.event().equals(label))) {
            restored.put(name, device.upSince());
          }
        });
    return restored;
  }

  boolean returnedAfter(String device, Instant moment) {
    return context.health().device(device).filter(d -> d.upSince().isAfter(moment)).isPresent();
  }

  /** Returns why a device cannot be asked anything now. */
  Optional<CustodyView.Wait> absence(String device) {
    if (!isUp(device)) {
      String detail = context.health().whyHalted(device).orElse("start it");
      return Optional.of(new CustodyView.Wait(device, "down", detail));
    }
    return isCurrent(device)
        ? Optional.empty()
        : Optional.of(new CustodyView.Wait(device, "behind", ""));
  }

  void effect(CustodyEffect effect) {
    effects.add(effect);
  }

  void log(String kind, Map<String, Object> body) {
    effect(new CustodyEffect.Log(LogEntry.of(kind, body)));
  }

  List<CustodyEffect> effects() {
    return List.copyOf(effects);
  }
}
