package io.countersign.coordinator.http.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.http.HttpSetup;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Body;
import io.countersign.web.internal.Peer;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the uploads of callers without a certificate are counted under their own names. */
class UploadQuotaIT {
  private final TestRing made = TestRing.shared(2, 3, 2, 2);
  private final TestPeople people = new TestPeople(made);
  private final ApiFixture api;

  UploadQuotaIT(@TempDir Path folder) throws Exception {
    people.take(made.ring(), people.handOver(made.ring(), "ada", "bo"));
    people.upgrade(made.ring(), 6);
    api = new ApiFixture(made, new byte[1], folder);
  }

  @AfterEach
  void end() throws Exception {
    api.end();
  }

  @Test
  void eachProposingCardHasItsOwnQuota() throws Exception {
    for (String name : List.of("ada", "bo")) {
      String challenge =
          ApiFixture.json(api.send("/v1/challenge", "", "")).get("challenge").asText();
      String pass =
          api.unsignedCall(name, challenge, "/proposer", "")
              .sign(made.ring().agent(name).orElseThrow().serial(), people.signer(name));

      assertThat(firstRefusal(Map.entry(AgentCalls.PASS, pass)))
          .contains("2 requests are arriving already from card " + name);
    }
  }

  @Test
  void aTokenUsesTheQuotaOfItsRequester() throws Exception {
    String token = "countersign_" + "a".repeat(43);
    String hash = Octets.of(token.getBytes(StandardCharsets.US_ASCII)).sha256().hex();
    byte[] body = Json.write(new TokenRoutes.TokenBody("ci", hash, "submit", 1));
    ApiFixture.json(api.send("/v1/tokens", new String(body, StandardCharsets.UTF_8), ""));

    assertThat(firstRefusal(Map.entry("Authorization", "Bearer " + token)))
        .contains("from requester operator");
  }

  /** Starts as many uploads as all callers may have, whose bodies never arrive. */
  private String firstRefusal(Map.Entry<String, String> credentials) throws Exception {
    CompletableFuture<Reply> first = new CompletableFuture<>();
    for (int i = 0; i < HttpSetup.Limits.defaults().bodies(); i++) {
      Request upload =
          Request.of(
              "POST",
              "/v1/requests",
              List.of(credentials, Map.entry("Content-Type", Reply.JSON)),
              new Body(OptionalLong.of(100), CompletableFuture::new),
              new Peer(InetAddress.getLoopbackAddress(), Optional.empty(), () -> {}));
      api.handler().answer(upload).thenAccept(first::complete);
    }
    return new String(first.get(1, TimeUnit.MINUTES).body().toByteArray(), StandardCharsets.UTF_8);
  }
}
