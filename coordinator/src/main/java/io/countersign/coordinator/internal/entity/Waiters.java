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

/**
 * Clients that are long-polling for the end of one request, each with its own deadline. Not
 * thread-safe.
 */
final class Waiters {
  private final int most;
  private final InstantSource monotonicClock;
  private final Queue<Waiter> waiting = new PriorityQueue<>(1, Comparator.comparing(Waiter::until));

  private record Waiter(Instant until, ActorRef<CoordinatorCommand.Reply> replyTo) {}

  /**
   * Creates an empty queue.
   *
   * @param most how many may wait at once
   * @param monotonicClock measures the deadlines
   */
  Waiters(int most, InstantSource monotonicClock) {
    this.most = most;
    this.monotonicClock = monotonicClock;
  }

  /** Adds a client, or replies Busy at once if too many are waiting. */
  void add(ActorRef<CoordinatorCommand.Reply> client, Duration waitFor) {
    if (waiting.size() >= most) {
      String reason = most + " clients are already waiting for this request";
      client.tell(new CoordinatorCommand.Busy(reason, Duration.ofSeconds(1)));
      return;
    }
    waiting.add(new Waiter(monotonicClock.instant().plus(waitFor), client));
  }

  /**
   * Answers and removes the clients whose deadline has passed.
   *
   * @param all true to answer every client regardless of its deadline
   */
  void answer(boolean all, Supplier<? extends CoordinatorCommand.Reply> answer) {
    Instant now = monotonicClock.instant();
    while (!waiting.isEmpty() && (all || !now.isBefore(waiting.element().until()))) {
      waiting.remove().replyTo().tell(answer.get());
    }
  }

  /** Returns the earliest deadline. */
  Optional<Instant> next() {
    return Optional.ofNullable(waiting.peek()).map(Waiter::until);
  }
}
