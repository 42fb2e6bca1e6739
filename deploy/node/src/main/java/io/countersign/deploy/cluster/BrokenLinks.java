package io.countersign.deploy.cluster;

import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.Reachability;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Which members of a cluster call which others unreachable. What members say that were given up
 * does not count, nor what is said of them: they are on their way out.
 *
 * @param <M> a member
 * @param links one for each that is called so by one other
 */
record BrokenLinks<M>(List<Link<M>> links) {
  /**
   * @param from who calls the other unreachable
   */
  record Link<M>(M from, M to) {
    boolean touches(M member) {
      return from.equals(member) || to.equals(member);
    }
  }

  BrokenLinks {
    links = List.copyOf(links);
  }

  /** As this node sees them. Akka tells its own packages alone who calls whom so. */
  static BrokenLinks<Member> seen(Cluster cluster) {
    Reachability reachability = cluster.readView().reachability();
    List<Member> members = new ArrayList<>();
    List<Link<Member>> links = new ArrayList<>();
    if (!reachability.isAllReachable()) {
      cluster.state().getMembers().forEach(members::add);
      members.removeIf(member -> member.status() == MemberStatus.down());
    }
    for (Member from : members) {
      for (Member to : members) {
        if (!reachability.isReachable(from.uniqueAddress(), to.uniqueAddress())) {
          links.add(new Link<>(from, to));
        }
      }
    }
    return new BrokenLinks<>(links);
  }

  /** Who may have ended, or be cut off: whom others do not reach, and who does not reach self. */
  Set<M> suspects(M self) {
    Set<M> suspects = new HashSet<>();
    for (Link<M> link : links) {
      suspects.add(link.to().equals(self) ? link.from() : link.to());
    }
    return suspects;
  }

  /** Of those that may go, whose end would mend most. */
  Optional<M> worst(Predicate<M> mayGo) {
    return links.stream()
        .flatMap(link -> List.of(link.from(), link.to()).stream())
        .filter(mayGo)
        .max(Comparator.comparingLong(this::count));
  }

  private long count(M member) {
    return links.stream().filter(link -> link.touches(member)).count();
  }
}
