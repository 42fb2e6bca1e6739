package io.countersign.coordinator.internal.notice;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.DueRefresh;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * An actor of the serving coordinator that checks every minute for keys whose shares are due to be
 * replaced ({@link DueRefresh}), and tells a listener, which reminds people.
 */
public final class RefreshReminder {
  /** The actor's only message, which its timer sends. */
  public record Tick() {}

  private RefreshReminder() {}

  public static Behavior<Tick> create(Ring ring, InstantSource clock, ApprovalListener listener) {
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(new Tick(), Duration.ofMinutes(1));
      return Behaviors.receiveMessage(tick -> {
        Ring current = ring.snapshot();
        Instant now = clock.instant();
        DueRefresh.of(current, now).ifPresent(due -> listener.refreshDue(current, due, now));
        return Behaviors.same();
      });
    });
  }
}
