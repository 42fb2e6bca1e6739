package io.countersign.deploy.doctor.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.deploy.config.Endpoint;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NetworkFindingsIT {
  private static final Finding OUTSIDE =
      Finding.of(
          FindingCause.NODE_OUTSIDE_CLUSTER,
          "device fra",
          State.NEEDS_STEP,
          "is outside",
          Step.run("node", "install"));

  private static List<Finding> explained(NetworkPath path, Finding... found) {
    return new NetworkFindings(Map.of("203.0.113.7:7103", path)).explain(List.of(found));
  }

  @Test
  void aServerThatGetsOnlyTheSmallMessageShowsLostPackets() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      new Thread(() -> ignoreTls(server)).start();
      Endpoint address = new Endpoint("127.0.0.1", server.getLocalPort());
      assertThat(NetworkPath.probe(address, address, Duration.ofSeconds(2)))
          .isEqualTo(NetworkPath.DROPS_LARGE);
    }
  }

  private static void ignoreTls(ServerSocket server) {
    int handshake = 22;
    while (!server.isClosed()) {
      try (Socket caller = server.accept()) {
        if (caller.getInputStream().read() == handshake) {
          caller.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
      } catch (IOException closed) {
        // The loop ends with the server.
      }
    }
  }

  @Test
  void aSiteThatIsCutOffIsNotToldToInstallAgain() {
    assertThat(explained(NetworkPath.OPEN, OUTSIDE)).containsExactly(OUTSIDE);
    Finding found = explained(NetworkPath.UNREACHABLE, OUTSIDE).get(0);
    assertThat(found.text()).endsWith("cannot connect to 203.0.113.7:7103");
    assertThat(found.cure())
        .filteredOn(step -> step.condition().isEmpty())
        .extracting(Step::shell)
        .containsExactly("");
  }

  @Test
  void lostLargePacketsAreTheOneFindingInsideAndOutsideTheCluster() {
    assertThat(explained(NetworkPath.DROPS_LARGE))
        .isEqualTo(explained(NetworkPath.DROPS_LARGE, OUTSIDE))
        .extracting(Finding::cause)
        .containsExactly("network-drops-large");
  }

  @Test
  void aServerThatHangsIsNoFaultOfTheNetwork() throws IOException {
    try (ServerSocket hung = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      Endpoint address = new Endpoint("127.0.0.1", hung.getLocalPort());
      assertThat(NetworkPath.probe(address, address, Duration.ofMillis(200)))
          .isEqualTo(NetworkPath.OPEN);
    }
  }
}
