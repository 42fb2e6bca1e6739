package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.Connection;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.OidcSession;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.oidc.JobCall;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestRing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens a CI job's session over real TLS, with prepared answers. */
@Tag("slow")
class JobConnectionIT {
  private final Map<String, Map<String, ?>> answers = new ConcurrentHashMap<>();

  @TempDir Path folder;

  private CompletableFuture<HttpResponse> answer(HttpRequest request) {
    String path = request.getUri().path();
    boolean allowed = request.getHeader(JobCall.HEADER).isPresent() || path.endsWith("oidc-keys");
    HttpResponse response =
        HttpResponse.create()
            .withStatus(allowed && answers.containsKey(path) ? 200 : 404)
            .withEntity(Json.write(answers.getOrDefault(path, Map.of())));
    return CompletableFuture.completedFuture(
        path.endsWith("evidence") ? response.addHeader(Connection.create("close")) : response);
  }

  @Test
  void keepsItsFirstConnectionOnlyIfTheRecordPinsThatServer() throws Exception {
    try (ServedRing served = new ServedRing(folder, api -> this::answer)) {
      MockIssuer issuer = new MockIssuer();
      Ring ring = served.made.freshRing();
      answers.put("/v1/oidc-keys", Map.of("moduli", issuer.identity().keys().values()));
      answers.put("/v1/records/0", Map.of("record", served.made.text()));
      answers.put("/v1/records/1", Map.of("record", issuer.register(served.made, ring)));
      answers.put("/v1/requests/1/evidence", Map.of());
      Files.writeString(folder.resolve("token"), issuer.token(ring, Instant.now(), Map.of()));
      String file =
          ConnectionFile.of(
                  ring,
                  List.of(
                      new ClientConfig.Coordinator(
                          TestRing.COORDINATOR, new Endpoint("127.0.0.1", served.port))))
              .text();

      int before = served.connections.get();
      try (OidcSession session = open(file)) {
        assertThat(session.evidence("1")).isNotEmpty();
        assertThat(served.connections).hasValue(before + 1);
        assertThat(session.evidence("1")).isNotEmpty();
        assertThat(served.connections).hasValue(before + 2);
      }
      try (OidcSession session =
          open(file.replace("name = \"" + TestRing.COORDINATOR, "name = \"other"))) {
        assertThatThrownBy(() -> session.evidence("1"))
            .hasMessageContaining("expects coordinator other");
      }
    }
  }

  private OidcSession open(String connection) throws Exception {
    return OidcSession.open(
        Files.writeString(folder.resolve("connection"), connection),
        Optional.of(folder.resolve("token")),
        Map.of(),
        TestRing.MAIN,
        Listener.SILENT);
  }
}
