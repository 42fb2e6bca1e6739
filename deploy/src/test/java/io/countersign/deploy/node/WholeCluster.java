package io.countersign.deploy.node;

import akka.actor.typed.ActorSystem;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.countersign.protocol.evidence.Ring;
import java.util.concurrent.TimeUnit;

/**
 * A wait for all of a ring's nodes to be members of the cluster. While one joins, the transport may
 * drop a message, which a test script could not tell from a node that does not answer.
 */
final class WholeCluster {
  private static final int POLLS = 2000;

  private final Cluster cluster;
  private final long size;

  WholeCluster(ActorSystem<?> system, Ring ring) {
    this.cluster = Cluster.get(system);
    this.size = ring.parties().stream().filter(ring::isInCluster).count();
  }

  void await() throws InterruptedException {
    for (int i = 0; i < POLLS; i++) {
      if (membersUp() == size && cluster.state().getUnreachable().isEmpty()) {
        return;
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
    throw new IllegalStateException("not all " + size + " nodes are up: " + cluster.state());
  }

  private long membersUp() {
    long up = 0;
    for (Member member : cluster.state().getMembers()) {
      up += member.status().equals(MemberStatus.up()) ? 1 : 0;
    }
    return up;
  }
}
