package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.session.OidcSession;
import io.countersign.admin.internal.signing.ListSigning;
import io.countersign.admin.internal.signing.ListedFiles;
import io.countersign.admin.internal.signing.SigningList;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.Patience;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.protocol.evidence.InterimCoordinator;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.oidc.JobCall;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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

  private CompletableFuture<Reply> answer(Request request) {
    String path = request.path();
    boolean allowed = request.header(JobCall.HEADER).isPresent() || path.endsWith("oidc-keys");
    Reply reply =
        new Reply(
            allowed && answers.containsKey(path) ? 200 : 404,
            Reply.BYTES,
            Octets.of(Json.write(answers.getOrDefault(path, Map.of()))));
    return CompletableFuture.completedFuture(
        path.endsWith("evidence") ? reply.with("Connection", "close") : reply);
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

  @Test
  void dealsWithTheInterimCoordinatorOfItsConnectionFile() throws Exception {
    try (ServedRing served = new ServedRing(folder, api -> this::answer)) {
      MockIssuer issuer = new MockIssuer();
      Ring ring = served.made.freshRing();
      RingRecord.PartyEntry interim =
          ring.record().parties().stream()
              .filter(one -> one.name().equals(TestRing.COORDINATOR))
              .findAny()
              .orElseThrow();
      Newcomer lost = Newcomer.of(folder, TestRing.COORDINATOR);
      lost.create(Role.COORDINATOR, "127.0.0.1:1", "127.0.0.1:2", Instant.now());
      answers.put("/v1/oidc-keys", Map.of("moduli", issuer.identity().keys().values()));
      answers.put("/v1/records/0", Map.of("record", served.made.text()));
      answers.put("/v1/records/1", Map.of("record", issuer.register(served.made, ring)));
      String record =
          new TestPeople(served.made).take(ring, PartyChanges.replace(ring, lost.request()));
      answers.put("/v1/records/2", Map.of("record", record));
      answers.put("/v1/formats", Map.of("subjects", true));
      answers.put("/v1/requests/1/evidence", Map.of());
      Files.writeString(folder.resolve("token"), issuer.token(ring, Instant.now(), Map.of()));
      ring.accept(InterimCoordinator.of(ring, interim));
      var api =
          new ClientConfig.Coordinator(
              TestRing.COORDINATOR, new Endpoint("127.0.0.1", served.port));

      try (OidcSession session = open(ConnectionFile.of(ring, List.of(api)).text())) {
        assertThat(session.evidence("1")).isNotEmpty();
        assertThatThrownBy(() -> signList(session)).hasMessageContaining("nobody was asked");
      }
    }
  }

  private void signList(OidcSession session) throws Exception {
    Files.writeString(Files.createDirectory(folder.resolve("dist")).resolve("a.txt"), "one");
    String text =
        "from = \"DIR/dist\", to = \"DIR/signed\", evidence = \"DIR/evidence\", sign = [{ files = a.txt, key = main }]";
    Path list =
        Files.writeString(folder.resolve("signing.conf"), text.replace("DIR", folder.toString()));
    new ListSigning(
            session,
            ListedFiles.of(SigningList.read(list)),
            SigningOptions.DEFAULT,
            /* force= */ false,
            List.of())
        .run(Duration.ZERO);
  }

  private OidcSession open(String connection) throws Exception {
    return OidcSession.ofChosenKey(
        Files.writeString(folder.resolve("connection"), connection),
        Optional.of(folder.resolve("token")),
        Map.of(),
        ring -> TestRing.MAIN,
        Listener.SILENT,
        new Patience(Duration.ZERO, line -> {}));
  }
}
