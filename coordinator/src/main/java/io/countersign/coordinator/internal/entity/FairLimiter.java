package io.countersign.coordinator.internal.entity;

import akka.actor.typed.ActorRef;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Bounds how much requests do at the same time, each by its weight: when thousands are approved at
 * once, devices that were asked by all of them would miss every deadline, and when many large
 * documents are accepted at once, their copies for agents would fill the heap. Keys of a higher
 * priority go first; among equals whichever requester has the least at work, and of his requests
 * the one that came first. One alone may weigh more than the bound. Thread: safe for concurrent
 * use.
 */
public final class FairLimiter {
  private final long most;
  private final Predicate<Claim> open;
  private final Map<ActorRef<RequestCommand>, Claim> holders = new HashMap<>();
  private final Map<ActorRef<RequestCommand>, Claim> waiting = new HashMap<>();

  /** Who waits, by priority, highest first, and requester. */
  private final TreeMap<Integer, Map<String, Set<ActorRef<RequestCommand>>>> queues =
      new TreeMap<>(Comparator.reverseOrder());

  private final Map<String, Long> takenBy = new HashMap<>();
  private long taken;
  private volatile int queued;

  /**
   * For whom a slot is wanted.
   *
   * @param priority of its key
   * @param weight how much of the bound it takes
   */
  public record Claim(String requester, int priority, long weight) {
    Claim weighing(long other) {
      return new Claim(requester, priority, other);
    }
  }

  public FairLimiter(long most) {
    this(most, claim -> true);
  }

  /**
   * @param open whether a claim may get a slot now, by its requester and priority; who makes that
   *     true calls {@link #grantWaiting}. Must not wait for these slots
   */
  public FairLimiter(long most, Predicate<Claim> open) {
    this.most = most;
    this.open = open;
  }

  synchronized boolean holds(ActorRef<RequestCommand> request) {
    return holders.containsKey(request);
  }

  /** How many wait. Never blocks. */
  public int waiting() {
    return queued;
  }

  /**
   * Whether this many wait, and one of them for the same requester and no less urgent than a claim.
   */
  public boolean isBehind(Claim claim, int many) {
    if (queued < many) {
      return false;
    }
    synchronized (this) {
      return queues.headMap(claim.priority(), true).values().stream()
          .anyMatch(equals -> equals.containsKey(claim.requester()));
    }
  }

  /** Gives slots to those who wait, if they may have them now. */
  void grantWaiting() {
    if (queued > 0) {
      synchronized (this) {
        grant();
      }
    }
  }

  /** Asks for a slot; the request is woken when it has one. */
  synchronized void want(ActorRef<RequestCommand> request, Claim claim) {
    if (!holders.containsKey(request) && waiting.putIfAbsent(request, claim) == null) {
      queues
          .computeIfAbsent(claim.priority(), priority -> new LinkedHashMap<>())
          .computeIfAbsent(claim.requester(), requester -> new LinkedHashSet<>())
          .add(request);
      queued = waiting.size();
      grant();
    }
  }

  /** Takes a slot at once if there is one and nobody waits; the request is not woken. */
  synchronized void takeIfFree(ActorRef<RequestCommand> request, Claim claim) {
    if (waiting.isEmpty()
        && !holders.containsKey(request)
        && taken + claim.weight() <= most
        && open.test(claim)) {
      give(request, claim);
    }
  }

  /** Gives a slot back, or no longer waits for one. */
  synchronized void leave(ActorRef<RequestCommand> request) {
    Claim waited = waiting.get(request);
    if (waited != null) {
      unqueue(request, waited);
    }
    Claim held = holders.remove(request);
    if (held != null) {
      taken -= held.weight();
      takenBy.computeIfPresent(
          held.requester(),
          (requester, sum) -> sum > held.weight() ? (Long) (sum - held.weight()) : null);
    }
    if (waited != null || held != null) {
      grant();
    }
  }

  private void unqueue(ActorRef<RequestCommand> request, Claim claim) {
    waiting.remove(request);
    queued = waiting.size();
    queues.computeIfPresent(
        claim.priority(),
        (priority, equals) -> {
          equals.computeIfPresent(
              claim.requester(),
              (requester, queue) -> {
                queue.remove(request);
                return queue.isEmpty() ? null : queue;
              });
          return equals.isEmpty() ? null : equals;
        });
  }

  private void give(ActorRef<RequestCommand> request, Claim claim) {
    holders.put(request, claim);
    taken += claim.weight();
    takenBy.merge(claim.requester(), claim.weight(), Long::sum);
  }

  private void grant() {
    Optional<ActorRef<RequestCommand>> next = next();
    while (next.isPresent()) {
      Claim claim = Objects.requireNonNull(waiting.get(next.get()));
      if (!holders.isEmpty() && taken + claim.weight() > most) {
        return;
      }
      unqueue(next.get(), claim);
      give(next.get(), claim);
      next.get().tell(new RequestCommand.Wake());
      next = next();
    }
  }

  private Optional<ActorRef<RequestCommand>> next() {
    for (var equals : queues.entrySet()) {
      Optional<ActorRef<RequestCommand>> first =
          equals.getValue().entrySet().stream()
              .filter(queue -> open.test(new Claim(queue.getKey(), equals.getKey(), 0)))
              .min(Comparator.comparingLong(queue -> takenBy.getOrDefault(queue.getKey(), 0L)))
              .map(queue -> queue.getValue().iterator().next());
      if (first.isPresent()) {
        return first;
      }
    }
    return Optional.empty();
  }
}
