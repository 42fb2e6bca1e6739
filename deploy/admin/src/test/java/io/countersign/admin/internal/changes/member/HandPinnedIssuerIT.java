package io.countersign.admin.internal.changes.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.countersign.admin.internal.hosts.survey.IssuerSurvey;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.findings.IssuerFindings;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An issuer that refuses anonymous callers, as a Kubernetes API server does. */
class HandPinnedIssuerIT {
  private final TestRing made = TestRing.shared(2, 3);
  private final Ring ring = made.freshRing();
  private final String modulus = new MockIssuer().identity().keys().values().iterator().next();
  private HttpServer issuer;
  private Optional<Path> file;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    issuer.createContext("/", call -> call.sendResponseHeaders(403, -1));
    issuer.start();
    String set =
        "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"a\",\"e\":\"AQAB\",\"n\":\"%s\"}]}"
            .formatted(Base64.getUrlEncoder().encodeToString(HexFormat.of().parseHex(modulus)));
    file = Optional.of(Files.writeString(folder.resolve("jwks"), set));
  }

  @AfterEach
  void stop() {
    issuer.stop(0);
  }

  private OidcRequester pods(Optional<Path> keys, Optional<Boolean> byHand) {
    String url = "http://localhost:" + issuer.getAddress().getPort();
    return new OidcRequester(
        "pods", url, keys, byHand, List.of("sub=a"), Optional.empty(), "", List.of(TestRing.MAIN));
  }

  private List<Finding> foundAfter(OidcRequester requester) throws Exception {
    RingChange change = RingChange.of(ring);
    requester.addTo(change, ring);
    new TestPeople(made).take(ring, change);
    return IssuerFindings.of(
        IssuerSurvey.of(IssuerFindings.identities(ring), Duration.ofMinutes(1)));
  }

  @Test
  void theErrorsNameTheOptions() {
    assertThatThrownBy(() -> pods(Optional.empty(), Optional.empty()).identity(ring))
        .hasMessageContainingAll("403", "--oidc-keys FILE", "--oidc-pinned-by-hand");
    assertThatThrownBy(() -> pods(Optional.empty(), Optional.of(true)).identity(ring))
        .hasMessageContaining("add --oidc-keys FILE");
  }

  @Test
  void theKeysAreUnknownUnlessTheRecordSaysThatTheyArePinnedByHand() throws Exception {
    assertThat(foundAfter(pods(file, Optional.empty())))
        .map(Finding::state)
        .containsExactly(Finding.State.UNKNOWN);

    assertThat(foundAfter(pods(file, Optional.of(true)))).isEmpty();
    OidcIdentity marked = pods(file, Optional.of(true)).identity(ring);
    assertThat(marked.keys()).containsKey("a");
    assertThat(marked.keys().values()).containsOnly(modulus);
    assertThat(pods(file, Optional.empty()).identity(ring)).isEqualTo(marked);
    assertThat(pods(Optional.empty(), Optional.empty()).identity(ring)).isEqualTo(marked);

    assertThat(foundAfter(pods(file, Optional.of(false)))).hasSize(1);
  }
}
