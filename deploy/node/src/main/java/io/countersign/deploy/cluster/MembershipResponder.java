package io.countersign.deploy.cluster;

import akka.actor.AbstractActor;
import akka.actor.Address;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;

/**
 * An actor that tells another node whether it is a member of this node's cluster. The query carries
 * the sender's incarnation id, because all its incarnations share one address.
 */
final class MembershipResponder extends AbstractActor {
  private final Cluster cluster = Cluster.get(getContext().getSystem());

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(
            Long.class,
            incarnation ->
                getSender().tell(isMember(getSender().path().address(), incarnation), getSelf()))
        .build();
  }

  private boolean isMember(Address address, long incarnation) {
    for (Member member : cluster.state().getMembers()) {
      if (member.address().equals(address) && member.uniqueAddress().longUid() == incarnation) {
        return !member.status().equals(MemberStatus.down());
      }
    }
    return false;
  }
}
