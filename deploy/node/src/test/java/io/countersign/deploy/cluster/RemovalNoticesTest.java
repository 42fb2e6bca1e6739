package io.countersign.deploy.cluster;

import static io.countersign.deploy.cluster.LoopbackCluster.COORDINATOR;
import static io.countersign.deploy.cluster.LoopbackCluster.DEVICE;
import static io.countersign.deploy.cluster.LoopbackCluster.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import io.countersign.deploy.cluster.RemovalNotices.Verdict;
import io.countersign.protocol.evidence.Ring;
import org.junit.jupiter.api.Test;

class RemovalNoticesTest {
  private final Ring ring = LoopbackCluster.KEYS.ring();
  private final RemovalNotices notices = new RemovalNotices(new RingSetup(ring)::isCoordinator);

  @Test
  void oneMemberCannotMakeANodeRestartButTwoAreBelieved() {
    assertThat(notices.from(address(DEVICE))).isEqualTo(Verdict.WARN);
    assertThat(notices.from(address(DEVICE))).isEqualTo(Verdict.IGNORE);

    assertThat(notices.from(address(OTHER))).isEqualTo(Verdict.BELIEVE);
  }

  @Test
  void aCoordinatorIsBelieved() {
    assertThat(notices.from(address(COORDINATOR))).isEqualTo(Verdict.BELIEVE);
  }

  private Address address(String node) {
    return new Peer(ring.name(), ring.party(node).orElseThrow(), 0).address();
  }
}
