package io.countersign.deploy.web.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndorsementTest {
  private final Clock clock = Clock.fixed(Instant.now(), ZoneOffset.UTC);
  private final IdentitySigner node = identity();
  @TempDir Path folder;

  @Test
  void onlyTheNodesOwnCurrentEndorsementCounts() throws IOException {
    WebCertificate tls = certificate("own");
    try (WebServer server = serve(tls, Endorsement.route(tls, node, clock))) {
      assertThat(Endorsement.certificateOf(server.origin(), node.publicKey(), clock))
          .contains(tls.leaf());
      assertThat(Endorsement.certificateOf(server.origin(), identity().publicKey(), clock))
          .isEmpty();
      Clock later = Clock.offset(clock, Endorsement.VALIDITY);
      assertThat(Endorsement.certificateOf(server.origin(), node.publicKey(), later)).isEmpty();
    }
  }

  @Test
  void aServerThatRelaysTheEndorsementOrHasNoneIsNotTrusted() throws IOException {
    WebCertificate other = certificate("other");
    for (WebRoute route :
        List.of(
            Endorsement.route(certificate("own"), node, clock),
            WebRoute.get("/other", call -> Reply.json("")))) {
      try (WebServer server = serve(other, route)) {
        assertThat(Endorsement.certificateOf(server.origin(), node.publicKey(), clock)).isEmpty();
      }
    }
  }

  private WebServer serve(WebCertificate tls, WebRoute route) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return WebServer.protocol(address, Optional.of(tls), List.of(route), Refusal::reply, clock);
  }

  private WebCertificate certificate(String name) throws IOException {
    Path own = Files.createDirectory(folder.resolve(name));
    PrivateFiles.create(own.resolve("passphrase"), "a passphrase for this test");
    return WebCertificate.lasting(own, "localhost", own.resolve("passphrase"), clock);
  }

  private static IdentitySigner identity() {
    try (P256KeyPair pair = P256Keys.generate()) {
      return IdentitySigner.fromPem(pair.pkcs8Pem());
    }
  }
}
