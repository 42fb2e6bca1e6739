package io.countersign.deploy.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.countersign.agent.CardException;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.deploy.tls.TlsIdentity;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeldConnectionIT {
  private static final String FORMER_KEY = "ab".repeat(32);

  private static HeldAt at(String node, int port, byte[] identity) {
    return new HeldAt(node, "127.0.0.1:" + port, FORMER_KEY, HexFormat.of().formatHex(identity));
  }

  @Test
  void aRenewedKeyIsAcceptedOnlyWithTheNodesOwnProof(@TempDir Path folder) throws Exception {
    try (P256KeyPair own = P256Keys.generate();
        P256KeyPair other = P256Keys.generate();
        IdentitySigner identity = IdentitySigner.fromPem(own.pkcs8Pem())) {
      HttpsServer server = echo(folder, identity);
      try {
        int port = server.getAddress().getPort();
        byte[] body = {'1'};
        assertThat(new HeldConnection(at("vault", port, own.spki())).post("/", body))
            .isEqualTo(body);
        for (HeldAt wrong :
            List.of(at("vault", port, other.spki()), at("safe", port, own.spki()))) {
          assertThatThrownBy(() -> new HeldConnection(wrong).post("/", body))
              .hasMessageStartingWith("node " + wrong.node() + " at ")
              .hasMessageContaining("tls:pin");
        }
      } finally {
        server.stop(0);
      }
    }
  }

  private static HttpsServer echo(Path folder, IdentitySigner identity) throws IOException {
    SelfSigned renewed =
        SelfSigned.create(
            "vault",
            "passphrase".toCharArray(),
            Instant.EPOCH,
            Duration.ofDays(1),
            List.of(),
            Optional.of(identity));
    PrivateFiles.create(folder.resolve("tls.p12"), renewed.keystore().toByteArray());
    PrivateFiles.create(folder.resolve("passphrase"), "passphrase");
    TlsIdentity tls = TlsIdentity.read(folder.resolve("tls.p12"), folder.resolve("passphrase"));
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(UnjudgedTls.server(tls)));
    server.createContext(
        "/",
        exchange -> {
          byte[] body = exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    return server;
  }

  @Test
  void anInvitationSurvivesAnEditorAndErrorsDoNotQuoteIt(@TempDir Path folder) throws IOException {
    try (P256KeyPair identity = P256Keys.generate()) {
      Invitation sent =
          Invitation.of(FORMER_KEY, at("vault", 7450, identity.spki()), "ada", "s3cret");
      String text = new String(HeldFiles.encode(sent), UTF_8);
      Path file = folder.resolve("ada.invitation");
      Files.writeString(file, "\uFEFF" + text.replace("\n", " \r\n"));
      assertThat(Invitation.read(file)).isEqualTo(sent);
      assertThat(HeldLocation.in(file)).isEmpty();
      for (String bad :
          List.of("s3cret", text.replace("\"s3cret\"", "s3cret"), text.replace(":7450", ":1/x"))) {
        Files.writeString(file, bad);
        assertThatThrownBy(() -> Invitation.read(file))
            .isInstanceOf(CardException.class)
            .hasMessageContaining("member invite")
            .hasMessageNotContaining("s3cret");
      }
    }
  }
}
