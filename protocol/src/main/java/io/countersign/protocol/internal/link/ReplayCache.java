package io.countersign.protocol.internal.link;

import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Remembers requests until their time leaves the {@link TimeWindow}. When it is full it refuses new
 * requests instead of forgetting old ones. One terminal, or all anonymous ones together, may fill a
 * quarter of it. Thread-safe.
 */
public final class ReplayCache {
  /** The owner of requests whose sender is not authenticated. */
  public static final String ANONYMOUS = "";

  private record Seen(String owner, Octets nonce) {}

  private record Dated(Seen seen, Instant sent) {}

  private final int capacity;
  private final Set<Seen> seen = new HashSet<>();
  private final Map<String, Integer> counts = new HashMap<>();
  private final PriorityQueue<Dated> byAge = new PriorityQueue<>(Comparator.comparing(Dated::sent));

  /** The latest time of a forgotten request. It keeps a clock that goes back from reviving one. */
  private Instant forgotten = Instant.MIN;

  public ReplayCache(int capacity) {
    this.capacity = capacity;
  }

  /**
   * Accepts a request once. Call it after the request's signature is verified.
   *
   * @param owner the terminal's serial, or {@link #ANONYMOUS}
   * @throws LinkException {@code link:time}, {@code link:replayed} or {@link LinkException#BUSY}
   */
  public synchronized void admit(String owner, byte[] nonce, Instant sent, Instant now) {
    TimeWindow.check(sent, now);
    forgetBefore(now.minus(TimeWindow.WIDTH));
    Seen request = new Seen(owner, Octets.of(nonce).sha256());
    if (seen.contains(request) || !sent.isAfter(forgotten)) {
      throw new LinkException(
          "link:replayed", "this request is a replay of an earlier one; send a new request");
    }
    if (seen.size() >= capacity || counts.getOrDefault(owner, 0) >= Math.max(1, capacity / 4)) {
      throw new LinkException(
          LinkException.BUSY,
          "the service has too many recent requests; try again in a few minutes");
    }
    seen.add(request);
    counts.merge(owner, 1, Integer::sum);
    byAge.add(new Dated(request, sent));
  }

  private void forgetBefore(Instant limit) {
    while (!byAge.isEmpty() && byAge.element().sent().isBefore(limit)) {
      Dated old = byAge.remove();
      seen.remove(old.seen());
      counts.computeIfPresent(old.seen().owner(), (owner, count) -> count == 1 ? null : count - 1);
      forgotten = old.sent();
    }
  }
}
