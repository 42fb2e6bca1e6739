package io.countersign.deploy.cluster;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Deadlines for downing unreachable members. The timeout is normally long, because a machine that
 * starts many nodes on few cores responds slowly. It is short while a restarted node waits to
 * rejoin, because Akka removes no previous incarnation until every unreachable member is downed.
 *
 * @param <M> the member type
 */
final class DowningDeadlines<M> {
  private static final int TIMES = 4;

  private final Duration timeout;
  private final Duration shortTimeout;
  private final Map<M, Duration> deadlines = new LinkedHashMap<>();

  /** No member is due before this time. */
  private Duration held = Duration.ZERO;

  /**
   * @param timeout the normal timeout
   * @param shortTimeout the timeout while a node waits to rejoin; at most {@code timeout}
   */
  DowningDeadlines(Duration timeout, Duration shortTimeout) {
    this.timeout = timeout;
    this.shortTimeout = shortTimeout;
  }

  /**
   * Starts timeouts for newly unreachable members, and cancels those of recovered ones.
   *
   * @param members all members that are unreachable now
   * @param awaited true if a node is waiting to rejoin
   * @param now monotonic time
   */
  void lost(Set<M> members, boolean awaited, Duration now) {
    deadlines.keySet().retainAll(members);
    members.forEach(member -> deadlines.putIfAbsent(member, now.plus(timeout)));
    if (awaited) {
      Duration soon = later(held, now.plus(shortTimeout));
      deadlines.replaceAll((member, deadline) -> deadline.compareTo(soon) < 0 ? deadline : soon);
    }
  }

  /**
   * Postpones all deadlines while this node may not down members. When a partition heals, the
   * members of the other side need time to become reachable.
   */
  void hold(Duration now) {
    held = now.plus(shortTimeout.multipliedBy(TIMES));
    deadlines.replaceAll((member, deadline) -> later(held, deadline));
  }

  private static Duration later(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? other : one;
  }

  /**
   * Returns the members whose deadline has passed. One that stays unreachable gets a new timeout.
   */
  List<M> due(Duration now) {
    List<M> due =
        deadlines.entrySet().stream()
            .filter(entry -> entry.getValue().compareTo(now) <= 0)
            .map(Map.Entry::getKey)
            .toList();
    due.forEach(deadlines::remove);
    return due;
  }
}
