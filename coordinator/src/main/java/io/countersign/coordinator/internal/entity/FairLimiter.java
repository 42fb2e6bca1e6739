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
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * A weighted, fair semaphore for requests. One instance limits concurrent attempts, so that a burst
 * of approved requests does not make devices miss every deadline. Another limits document copies in
 * transit to approvers, so that they do not fill the heap. Thread-safe.
 *
 * <p>Higher key priority goes first, then the requester with the least weight in use, then that
 * requester's oldest waiting request. A single claim may exceed the limit if it is the only holder.
 */
public final class FairLimiter {
  private final LongSupplier most;
  private final Predicate<Claim> open;
  private final Map<ActorRef<RequestCommand>, Claim> holders = new HashMap<>();
  private final Map<ActorRef<RequestCommand>, Claim> waiting = new HashMap<>();

  /** Waiting requests by priority, highest first, and then by requester. */
  private final TreeMap<Integer, Map<String, Set<ActorRef<RequestCommand>>>> queues =
      new TreeMap<>(Comparator.reverseOrder());

  private final Map<String, Long> takenBy = new HashMap<>();
  private long taken;
  private volatile int queued;

  /**
   * A request's claim to a slot.
   *
   * @param priority the priority of its key
   * @param weight how much of the limit it uses
   */
  public record Claim(String requester, int priority, long weight) {
    Claim weighing(long other) {
      return new Claim(requester, priority, other);
    }
  }

  /**
   * Creates a limiter with an extra condition for granting a slot.
   *
   * @param open tests a claim's requester and priority, and must not wait for this limiter. Call
   *     {@link #grantWaiting} after it may have become true
   */
  public FairLimiter(long most, Predicate<Claim> open) {
    this(() -> most, open);
  }

  /** Creates a limiter that follows a window. Holders keep their slots when it shrinks. */
  public FairLimiter(AttemptWindow window) {
    this(window::size, claim -> true);
  }

  /**
   * Creates the limiter for slices. It admits four of weight 1, or the two of an Ed25519 key for
   * which a device keeps nonces.
   */
  public static FairLimiter ofSlices() {
    return new FairLimiter(4, claim -> true);
  }

  private FairLimiter(LongSupplier most, Predicate<Claim> open) {
    this.most = most;
    this.open = open;
  }

  synchronized boolean holds(ActorRef<RequestCommand> request) {
    return holders.containsKey(request);
  }

  /** Returns the number of waiting requests. Never blocks. */
  public int waiting() {
    return queued;
  }

  /**
   * Returns true if at least {@code many} requests wait, including one from the claim's requester
   * with the same or a higher priority.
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

  /** Grants slots to waiting requests that are now eligible. */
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

  /** Takes a slot if one is free and no request is waiting. The request is not woken. */
  synchronized void takeIfFree(ActorRef<RequestCommand> request, Claim claim) {
    if (waiting.isEmpty()
        && !holders.containsKey(request)
        && taken + claim.weight() <= most.getAsLong()
        && open.test(claim)) {
      give(request, claim);
    }
  }

  /** Releases the request's slot, or removes it from the queue. */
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
      if (!holders.isEmpty() && taken + claim.weight() > most.getAsLong()) {
        return;
      }
      unqueue(next.get(), claim);
      sendToBack(claim);
      give(next.get(), claim);
      next.get().tell(new RequestCommand.Wake());
      next = next();
    }
  }

  /** Makes requesters with equal weights take turns, since they may outnumber the slots. */
  private void sendToBack(Claim served) {
    var equals = queues.get(served.priority());
    if (equals != null && equals.containsKey(served.requester())) {
      equals.put(served.requester(), equals.remove(served.requester()));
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
