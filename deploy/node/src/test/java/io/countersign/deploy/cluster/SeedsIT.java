package io.countersign.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeedsIT {
  private static final Ring RING = TestRing.shared(2, 3, 2, 2).ring();

  @Test
  void theCompanionsOfANodeAreAllOthersButCoordinatorsFromTheNextOneOn() {
    List<Endpoint> all =
        RING.parties().stream()
            .filter(RING::isInCluster)
            .filter(p -> p.role() != Role.COORDINATOR)
            .map(p -> Endpoint.parse(p.address()))
            .toList();
    Endpoint second = Endpoint.parse(RING.party("device-2").orElseThrow().address());

    List<Endpoint> companions = Seeds.companions(RING, "device-2");

    int own = all.indexOf(second);
    assertThat(companions)
        .startsWith(all.get(own + 1))
        .doesNotContain(second)
        .hasSize(all.size() - 1)
        .isSubsetOf(all);
  }

  @Test
  void oneNodeThatListensMayBeAMemberOfACluster() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (Socket bound = new Socket();
        ServerSocket listening = new ServerSocket(0, 1, loopback)) {
      bound.bind(new InetSocketAddress(loopback, 0));
      Endpoint stopped = new Endpoint("127.0.0.1", bound.getLocalPort());
      Endpoint running = new Endpoint("127.0.0.1", listening.getLocalPort());

      assertThat(Seeds.allRefuse(List.of(stopped, stopped))).isTrue();
      assertThat(Seeds.allRefuse(List.of(stopped, running))).isFalse();
    }
  }

  @Test
  void aCoordinatorHasNone() {
    String coordinator = RING.inForce(Role.COORDINATOR).get(0).name();

    assertThat(Seeds.companions(RING, coordinator)).isEmpty();
  }
}
