package io.countersign.deploy.web.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a server for a standard protocol does differently from one for browsers. */
class ProtocolServerTest {
  @Test
  void itSpeaksStrongTls12AndLetsARouteAllowCaching(@TempDir Path folder) throws Exception {
    Clock clock = Clock.systemUTC();
    Path passphrase = folder.resolve("passphrase");
    PrivateFiles.create(passphrase, "a passphrase for this test");
    Reply unchanged =
        new Reply(304, Reply.BYTES, Octets.EMPTY)
            .with("Cache-Control", "max-age=5")
            .with("ETag", "\"1\"");
    try (WebServer server =
        WebServer.protocol(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            Optional.of(WebCertificate.lasting(folder, "localhost", passphrase, clock)),
            List.of(WebRoute.get("/", call -> unchanged)),
            Refusal::reply,
            clock)) {
      assertThat(get(server, "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"))
          .contains("HTTP/1.1 304 Not Modified", "Cache-Control: max-age=5", "ETag: \"1\"")
          .doesNotContain("Cache-Control: no-store");
      assertThatThrownBy(() -> get(server, "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256"))
          .isInstanceOf(IOException.class);
    }
  }

  private static List<String> get(WebServer server, String suite) throws IOException {
    try (SSLSocket socket =
        (SSLSocket)
            UnjudgedTls.client()
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), server.origin().getPort())) {
      socket.setEnabledProtocols(new String[] {"TLSv1.2"});
      socket.setEnabledCipherSuites(new String[] {suite});
      socket
          .getOutputStream()
          .write(
              "GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
          .lines()
          .toList();
    }
  }
}
