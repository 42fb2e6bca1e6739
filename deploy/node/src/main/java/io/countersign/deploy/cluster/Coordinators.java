package io.countersign.deploy.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.HashSet;
import java.util.Set;

/**
 * A node's view of the ring's coordinators. At most one side of a partition sees a majority, and
 * only that side removes members or accepts requests.
 *
 * @param joined true if the node is a cluster member
 * @param there addresses of the reachable coordinators in that cluster, including this node if it
 *     is one
 * @param all the number of coordinators in the current configuration
 */
public record Coordinators(boolean joined, Set<Address> there, int all) {
  private static final Set<MemberStatus> PRESENT =
      Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

  public Coordinators {
    there = Set.copyOf(there);
  }

  /** Returns the current view of the node that runs this actor system. */
  public static Coordinators seen(ActorSystem<?> system) {
    return seen(Cluster.get(system), RingSetup.of(system));
  }

  /** Also counts coordinators that answer this node although another reports them unreachable. */
  static Coordinators seen(Cluster cluster, RingSetup setup) {
    return seen(cluster, setup.ring(), setup.confirmers());
  }

  /**
   * @param confirmers addresses that count as reachable regardless of reports
   */
  static Coordinators seen(Cluster cluster, Ring ring, Set<Address> confirmers) {
    Set<Member> silent = cluster.state().getUnreachable();
    Set<Address> there = new HashSet<>();
    for (Member member : cluster.state().getMembers()) {
      if (member.hasRole(Role.COORDINATOR.label())
          && PRESENT.contains(member.status())
          && (!silent.contains(member) || confirmers.contains(member.address()))) {
        there.add(member.address());
      }
    }
    MemberStatus own = cluster.selfMember().status();
    boolean joined = own.equals(MemberStatus.up()) || own.equals(MemberStatus.weaklyUp());
    return new Coordinators(joined, there, ring.inForce(Role.COORDINATOR).size());
  }

  /** Returns true if this node is a member and sees a majority of the coordinators. */
  public boolean isMajority() {
    return joined && 2 * there.size() > all;
  }
}
