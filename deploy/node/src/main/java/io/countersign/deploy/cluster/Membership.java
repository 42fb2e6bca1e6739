package io.countersign.deploy.cluster;

import akka.actor.AbstractActor;
import akka.actor.Address;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;

/**
 * Tells another node whether both are members of the same cluster. It sends the number of its life
 * in the cluster, for its next one has the same address.
 */
final class Membership extends AbstractActor {
  private final Cluster cluster = Cluster.get(getContext().getSystem());

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(
            Long.class,
            life -> getSender().tell(isMember(getSender().path().address(), life), getSelf()))
        .build();
  }

  private boolean isMember(Address address, long life) {
    for (Member member : cluster.state().getMembers()) {
      if (member.address().equals(address) && member.uniqueAddress().longUid() == life) {
        return member.status() != MemberStatus.down();
      }
    }
    return false;
  }
}
