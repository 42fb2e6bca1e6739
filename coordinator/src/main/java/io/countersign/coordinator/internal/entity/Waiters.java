package io.countersign.coordinator.internal.entity;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Supplier;

/** Clients who wait for one request to end, each until a moment of his own. Thread: one. */
final class Waiters {
  private final int most;
  private final InstantSource monotonicClock;
  private final Queue<Waiter> waiting = new PriorityQueue<>(1, Comparator.comparing(Waiter::until));

  private record Waiter(Instant until, ActorRef<CoordinatorCommand.Reply> replyTo) {}

  /**
   * @param most how many may wait at once
   * @param monotonicClock a clock that nobody sets
   */
  Waiters(int most, InstantSource monotonicClock) {
    this.most = most;
    this.monotonicClock = monotonicClock;
  }

  /** If too many wait already, the client is told so at once. */
  void add(ActorRef<CoordinatorCommand.Reply> client, Duration waitFor) {
    if (waiting.size() >= most) {
      String reason = most + " clients wait for this request already";
      client.tell(new CoordinatorCommand.Busy(reason, Duration.ofSeconds(1)));
      return;
    }
    waiting.add(new Waiter(monotonicClock.instant().plus(waitFor), client));
  }

  /**
   * Answers those whose time has come; they wait no more.
   *
   * @param all whether everybody's has
   */
  void answer(boolean all, Supplier<? extends CoordinatorCommand.Reply> answer) {
    Instant now = monotonicClock.instant();
    while (!waiting.isEmpty() && (all || !now.isBefore(waiting.element().until()))) {
      waiting.remove().replyTo().tell(answer.get());
    }
  }

  /** When the first of them is due. */
  Optional<Instant> next() {
    return Optional.ofNullable(waiting.peek()).map(Waiter::until);
  }
}
