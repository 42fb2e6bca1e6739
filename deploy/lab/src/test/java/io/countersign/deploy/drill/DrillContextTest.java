package io.countersign.deploy.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.Endpoint;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class DrillContextTest {
  private static final int LAST_EPHEMERAL_PORT = 60_999;

  @Test
  void devicesGetFreePortsThatTheKernelGivesToNobodyElse() throws IOException {
    int first = DrillContext.addresses(1).next().port();
    try (DatagramSocket taken = new DatagramSocket(first, InetAddress.getLoopbackAddress())) {
      assertThat(DrillContext.addresses(60))
          .toIterable()
          .extracting(Endpoint::port)
          .hasSize(60)
          .doesNotHaveDuplicates()
          .doesNotContain(taken.getLocalPort())
          .allMatch(port -> port > LAST_EPHEMERAL_PORT);
    }
  }
}
