package io.countersign.coordinator.http.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.Authorization;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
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

      assertThat(firstRefusal(RawHeader.create(AgentCalls.PASS, pass)))
          .contains("2 requests are arriving already from card " + name);
    }
  }

  @Test
  void aTokenUsesTheQuotaOfItsRequester() throws Exception {
    String token = "countersign_" + "a".repeat(43);
    String hash = Octets.of(token.getBytes(StandardCharsets.US_ASCII)).sha256().hex();
    byte[] body = Json.write(new TokenRoutes.TokenBody("ci", hash, "submit", 1));
    ApiFixture.json(api.send("/v1/tokens", new String(body, StandardCharsets.UTF_8), ""));

    assertThat(firstRefusal(Authorization.oauth2(token))).contains("from requester operator");
  }

  /** Starts as many uploads as all callers may have, whose bodies never arrive. */
  private String firstRefusal(HttpHeader credentials) throws Exception {
    CompletableFuture<HttpResponse> first = new CompletableFuture<>();
    for (int i = 0; i < HttpSetup.Limits.defaults().bodies(); i++) {
      HttpRequest upload =
          HttpRequest.POST("/v1/requests")
              .addHeader(credentials)
              .withEntity(
                  HttpEntities.create(
                      ContentTypes.APPLICATION_JSON, 100, Source.<ByteString>never()));
      api.answers().to(upload).thenAccept(first::complete);
    }
    return ((HttpEntity.Strict) first.get(1, TimeUnit.MINUTES).entity()).getData().utf8String();
  }
}
