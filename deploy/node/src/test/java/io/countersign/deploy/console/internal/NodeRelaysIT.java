package io.countersign.deploy.console.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.testing.TestPorts;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One browser cannot use up the limits that other nodes set for the console's address. */
class NodeRelaysIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String NODE = "agents-1";

  @Test
  void theCoordinatorSeesTheNodesCertificate(@TempDir Path folder) throws Exception {
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(MADE.tls(TestRing.COORDINATOR)) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters parameters = new SSLParameters();
            parameters.setNeedClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    server.createContext(
        "/v1/sealed",
        exchange -> {
          try (exchange) {
            var shown = ((HttpsExchange) exchange).getSSLSession().getPeerCertificates()[0];
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(shown.getPublicKey().getEncoded());
          }
        });
    server.start();
    try {
      NodeRelays relays = relays(folder, server.getAddress().getPort());
      assertThat(relays.host(call(TestRing.COORDINATOR, 1)).body().toByteArray())
          .isEqualTo(MADE.ring().party(NODE).orElseThrow().tls().getPublicKey().getEncoded());
    } finally {
      server.stop(0);
    }
  }

  @Test
  void eachAddressHasItsOwnRateOfCallsToDesks(@TempDir Path folder) throws IOException {
    NodeRelays relays = relays(folder, TestPorts.reserve());
    for (int i = 0; i < 40; i++) {
      assertThat(deskStatus(relays, 1)).isEqualTo(404);
    }
    assertThat(deskStatus(relays, 1)).isEqualTo(429);
    assertThat(deskStatus(relays, 2)).isEqualTo(404);
  }

  private static int deskStatus(NodeRelays relays, int host) {
    return ((Refusal) catchThrowable(() -> relays.desk(call("none", host)))).status();
  }

  private static WebRoute.Call call(String rest, int host) throws IOException {
    InetAddress caller = InetAddress.getByAddress(new byte[] {127, 0, 1, (byte) host});
    return new WebRoute.Call(
        rest, caller, name -> Optional.empty(), () -> new byte[0], Map.of(), List.of());
  }

  private static NodeRelays relays(Path folder, int port) throws IOException {
    TlsKeys keys =
        TlsKeys.read(
            ConsoleIT.secret(folder.resolve("tls.p12"), MADE.keystore(NODE, "pass".toCharArray())),
            ConsoleIT.secret(folder.resolve("passphrase"), "pass".getBytes(UTF_8)));
    var api = new ClientConfig.Coordinator(TestRing.COORDINATOR, new Endpoint("127.0.0.1", port));
    return new NodeRelays(
        MADE.ring(), keys, List.of(api), Clock.fixed(Instant.now(), ZoneOffset.UTC));
  }
}
