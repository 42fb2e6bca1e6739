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
 * Akka Cluster's unreachability reports as a directed graph. Reports by or about downed members are
 * ignored, because those members are being removed.
 *
 * @param <M> the member type
 * @param links one for each pair of reporting and unreachable member
 */
record BrokenLinks<M>(List<Link<M>> links) {
  /** A report by {@code from} that {@code to} is unreachable. */
  record Link<M>(M from, M to) {
    boolean touches(M member) {
      return from.equals(member) || to.equals(member);
    }
  }

  BrokenLinks {
    links = List.copyOf(links);
  }

  /** Returns this node's view. Uses an internal Akka API, as the public one omits the reporter. */
  static BrokenLinks<Member> seen(Cluster cluster) {
    Reachability reachability = cluster.readView().reachability();
    List<Member> members = new ArrayList<>();
    List<Link<Member>> links = new ArrayList<>();
    if (!reachability.isAllReachable()) {
      cluster.state().getMembers().forEach(members::add);
      members.removeIf(member -> member.status().equals(MemberStatus.down()));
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

  /**
   * Returns the members that may be dead or cut off: those reported unreachable, and those that
   * cannot reach {@code self}.
   */
  Set<M> suspects(M self) {
    Set<M> suspects = new HashSet<>();
    for (Link<M> link : links) {
      suspects.add(link.to().equals(self) ? link.from() : link.to());
    }
    return suspects;
  }

  /** Returns the removable member with the most broken links. */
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
