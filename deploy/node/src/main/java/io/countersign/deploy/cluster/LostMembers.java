package io.countersign.deploy.cluster;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * How long a lost member of the cluster is waited for. Long while nothing hangs on it, for a
 * machine that starts all nodes on few cores is slow to answer; short once another has been downed
 * to make place for its next life: the cluster removes nobody, and so lets nobody come back, while
 * any of its members is lost and not downed.
 *
 * @param <M> a member
 */
final class LostMembers<M> {
  private static final int TIMES = 4;

  private final Duration patience;
  private final Duration hurry;
  private final Map<M, Duration> deadlines = new LinkedHashMap<>();

  /** Nobody is given up before. */
  private Duration held = Duration.ZERO;

  /**
   * @param patience while nobody waits
   * @param hurry while somebody does; at most as long
   */
  LostMembers(Duration patience, Duration hurry) {
    this.patience = patience;
    this.hurry = hurry;
  }

  /**
   * Begins to wait for those who are newly lost, and ends it for all others.
   *
   * @param members all that are lost now
   * @param awaited whether somebody waits to come back
   * @param now of a clock that only goes on
   */
  void lost(Set<M> members, boolean awaited, Duration now) {
    deadlines.keySet().retainAll(members);
    members.forEach(member -> deadlines.putIfAbsent(member, now.plus(patience)));
    if (awaited) {
      Duration soon = later(held, now.plus(hurry));
      deadlines.replaceAll((member, deadline) -> deadline.compareTo(soon) < 0 ? deadline : soon);
    }
  }

  /**
   * Nobody may be given up now by this node: when it may, those that come back with the others of
   * its side need some time to be heard.
   */
  void hold(Duration now) {
    held = now.plus(hurry.multipliedBy(TIMES));
    deadlines.replaceAll((member, deadline) -> later(held, deadline));
  }

  private static Duration later(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? other : one;
  }

  /** Those whose time is over. Whoever stays lost is waited for anew. */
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
