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
 * What a node sees of its ring's coordinators: of two parts of a cut ring, at most one sees a
 * majority, and only there is anybody given up or a request accepted (DESIGN.md "Decided now" 6).
 *
 * @param joined whether the node is a member of a cluster
 * @param there addresses of coordinators that are members of it and answer, the node itself
 *     included
 * @param all coordinators that the ring's record has in force
 */
public record Coordinators(boolean joined, Set<Address> there, int all) {
  private static final Set<MemberStatus> PRESENT =
      Set.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

  public Coordinators {
    there = Set.copyOf(there);
  }

  /** As the node of this system sees them now. */
  public static Coordinators seen(ActorSystem<?> system) {
    return seen(Cluster.get(system), RingSetup.of(system));
  }

  /** Those included that some node calls unreachable, and that answer this one. */
  static Coordinators seen(Cluster cluster, RingSetup setup) {
    return seen(cluster, setup.ring(), setup.fellows());
  }

  /**
   * @param fellows addresses of those that count as reachable, whoever says otherwise
   */
  static Coordinators seen(Cluster cluster, Ring ring, Set<Address> fellows) {
    Set<Member> silent = cluster.state().getUnreachable();
    Set<Address> there = new HashSet<>();
    for (Member member : cluster.state().getMembers()) {
      if (member.hasRole(Role.COORDINATOR.label())
          && PRESENT.contains(member.status())
          && (!silent.contains(member) || fellows.contains(member.address()))) {
        there.add(member.address());
      }
    }
    MemberStatus own = cluster.selfMember().status();
    boolean joined = own == MemberStatus.up() || own == MemberStatus.weaklyUp();
    return new Coordinators(joined, there, ring.inForce(Role.COORDINATOR).size());
  }

  /** Whether this side of the ring may go on. */
  public boolean isMajority() {
    return joined && 2 * there.size() > all;
  }
}
