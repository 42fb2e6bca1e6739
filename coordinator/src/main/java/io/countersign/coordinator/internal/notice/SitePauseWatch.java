package io.countersign.coordinator.internal.notice;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.internal.node.DeviceCondition;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** The actor that notices from the probes when a site's operator pauses or resumes a device. */
public final class SitePauseWatch {
  /** Also limits the notifications that a dishonest device can cause. */
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** The actor's only message, which its timer sends. */
  public record Tick() {}

  private SitePauseWatch() {}

  /** Returns the actor, which calls {@code changed} with a device's name, and true for a pause. */
  public static Behavior<Tick> create(
      Supplier<Health> health, BiConsumer<String, Boolean> changed) {
    return Behaviors.withTimers(timers -> {
      Set<String> known = new HashSet<>();
      timers.startTimerWithFixedDelay(new Tick(), INTERVAL);
      return Behaviors.receiveMessage(tick -> {
        for (var device : health.get().devices().entrySet()) {
          String name = device.getKey();
          boolean paused =
              device.getValue().state().alarms().contains(DeviceCondition.PAUSED.alarm());
          if (paused ? known.add(name) : known.remove(name)) {
            changed.accept(name, paused);
          }
        }
        return Behaviors.same();
      });
    });
  }
}
