package io.countersign.deploy.doctor.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.net.Network;
import io.countersign.protocol.testing.TestRing;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerCheckTest {
  private static final Ring RING = TestRing.withThreeCoordinators(2, 3).freshRing();
  private static final int CLUSTER_PORT =
      Endpoint.parse(RING.party("coordinator-3").orElseThrow().address()).port();

  private static List<Diagnosis> withOpenPorts(Map<String, Endpoint> moved, Integer... open) {
    Network network =
        new Network() {
          @Override
          public boolean accepts(InetAddress address, int port) {
            return List.of(open).contains(port);
          }
        };
    return new PeerCheck(network).of(RING, TestRing.COORDINATOR, moved);
  }

  @Test
  void namesOnlyARunningCoordinatorWhoseApiIsClosed() {
    assertThat(withOpenPorts(Map.of())).isEmpty();
    assertThat(withOpenPorts(Map.of(), CLUSTER_PORT, CLUSTER_PORT + 1)).isEmpty();
    assertThat(withOpenPorts(Map.of(), CLUSTER_PORT))
        .singleElement()
        .asString()
        .contains("coordinator-3 runs", ":" + (CLUSTER_PORT + 1));
  }

  @Test
  void aProxyMustNotShareACoordinatorsAddress() throws UnknownHostException {
    PeerCheck check = new PeerCheck(new Network());
    String host = Endpoint.parse(RING.party("coordinator-3").orElseThrow().address()).host();

    assertThat(check.proxies(RING, Set.of(InetAddress.getByName("192.0.2.20")))).isEmpty();
    assertThat(check.proxies(RING, Set.of(InetAddress.getByName(host))))
        .singleElement()
        .extracting(Diagnosis::verdict)
        .hasToString("WRONG");
  }

  @Test
  void looksWhereTheConfigurationSays() {
    Map<String, Endpoint> moved = Map.of("coordinator-3", new Endpoint("127.0.0.1", 8443));
    assertThat(withOpenPorts(moved, CLUSTER_PORT, 8443)).isEmpty();
  }
}
