package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.ApiFixture.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.coordinator.MandateSamples;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.history.RequestHistory;
import io.countersign.coordinator.internal.request.NotableRequestViews;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests batches and grants through the API. */
class MandateApiIT {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final String REQUESTS = "/v1/requests";

  private static ApiFixture api;

  private final MandateSamples samples = new MandateSamples(RING, Instant.now());

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    api = new ApiFixture(RING, new byte[1], folder, "agents-1", "agents-2", "agents-3");
  }

  @AfterAll
  static void end() throws Exception {
    api.end();
  }

  private static String approved(Mandate mandate) throws Exception {
    return approved(api, mandate);
  }

  private static String approved(ApiFixture api, Mandate mandate) throws Exception {
    String id = mandate.parent().id().hex();
    api.send(REQUESTS, MandateSamples.body(mandate.parent(), mandate.content(), Map.of()), "");
    for (String agent : List.of("agent-1-1", "agent-1-2", "agent-2-1", "agent-2-2")) {
      json(api.call(agent, "/v1/inbox/" + id + "/approval", api.approval(agent, mandate.parent())));
    }
    return id;
  }

  private HttpResponse<String> use(Mandate mandate, int number, Map<String, Object> fields)
      throws Exception {
    return api.send(
        REQUESTS + "?wait=30",
        MandateSamples.body(
            samples.use(mandate, number, number), MandateSamples.document(number), fields),
        "");
  }

  @Test
  void theEvidenceOfALongBatchHasItsListAfterTheBatchIsCompleted() throws Exception {
    Mandate batch = samples.batch(14);
    String id = approved(batch);
    for (int slot = 0; slot < 14; slot++) {
      assertThat(json(use(batch, slot, Map.of("mandate", id, "slot", slot))).get("state").asText())
          .isEqualTo("signed");
    }

    assertThat(json(api.send(REQUESTS + "/" + id + "?wait=30", "", "")).get("state").asText())
        .isEqualTo("completed");
    assertThat(json(use(batch, 3, Map.of("mandate", id, "slot", 3))).get("state").asText())
        .isEqualTo("signed");
    JsonNode evidence =
        json(api.send(REQUESTS + "/" + samples.use(batch, 3, 3).id().hex() + "/evidence", "", ""));
    assertThat(batch.content().length()).isGreaterThan(2048);
    assertThat(evidence.get("request").asText())
        .contains(
            Base64.getUrlEncoder().withoutPadding().encodeToString(batch.content().toByteArray()));
  }

  private String entry(Mandate batch, int number, int slot) {
    return MandateSamples.body(
        samples.use(batch, number, number),
        MandateSamples.document(number),
        Map.of("mandate", batch.parent().id().hex(), "slot", slot));
  }

  private HttpResponse<String> slice(Mandate batch, int first, int... documents) throws Exception {
    Map<String, Object> fields = Map.of("mandate", batch.parent().id().hex(), "slot", first);
    return api.send(
        REQUESTS + "?wait=30",
        MandateSamples.body(
            samples.order(batch, first, documents), MandateSamples.content(documents), fields),
        "");
  }

  @Test
  void anEntryOfASliceIsFoundByItsOwnIdAndIsNeverSignedAgain() throws Exception {
    Mandate batch = samples.batch(7);
    String id = approved(batch);
    JsonNode slice = json(slice(batch, 1, 1, 2, 3));
    String second = samples.use(batch, 2, 2).id().hex();

    JsonNode entry = json(api.send(REQUESTS + "/" + second.substring(0, 12), "", ""));

    assertThat(entry.get("id").asText()).isEqualTo(second);
    Octets signature = Octets.of(entry.get("signature").binaryValue());
    assertThat(Octets.of(slice.get("signature").binaryValue()).split(signature.length()).get(1))
        .isEqualTo(signature);
    EvidenceFile evidence =
        EvidenceFile.parse(
            api.send(REQUESTS + "/" + second + "/evidence", "", "")
                .body()
                .getBytes(StandardCharsets.UTF_8));
    assertThat(EvidenceCheck.report(evidence, RING.pin()).findings().requestId().hex())
        .isEqualTo(second);
    assertThat(
            json(api.send(REQUESTS + "/history?state=signed&text=" + id, "", "")).get("requests"))
        .extracting(row -> row.get("digest").asText())
        .containsExactlyElementsOf(
            Stream.of(3, 2, 1).map(slot -> MandateSamples.document(slot).sha256().hex()).toList());

    assertThat(slice(batch, 3, 3, 4).body()).contains("mandate:slot-used");
    // The coordinator is busy until the batch has stored that the entry is signed.
    for (int i = 0;
        i < 300 && use(batch, 2, Map.of("mandate", id, "slot", 2)).statusCode() != 200;
        i++) {
      Thread.sleep(100);
    }
    JsonNode alone = json(use(batch, 2, Map.of("mandate", id, "slot", 2)));
    assertThat(alone.get("signature")).isEqualTo(entry.get("signature"));
    assertThat(
            api.send(
                    REQUESTS + "?wait=30",
                    MandateSamples.body(
                        samples.use(batch, 2, 99),
                        MandateSamples.document(2),
                        Map.of("mandate", id, "slot", 2)),
                    "")
                .body())
        .contains("mandate:slot-used");
  }

  @Test
  void theEntriesOfAnOpenSliceAreInTheHistoryAndNoOtherRequestGetsThem() throws Exception {
    Mandate batch = samples.batch(9);
    String id = approved(batch);
    Map<String, Object> fields = Map.of("mandate", id, "slot", 0);
    SignedRequest order = samples.order(batch, 0, 0, 1, 2);
    CountDownLatch checked = new CountDownLatch(1);
    api.watch(message -> {
      if (message instanceof DeviceProtocol.PrepareUse use
          && use.prepare().request().equals(order.id())) {
        assertThatCode(() -> checked.await(1, TimeUnit.MINUTES)).doesNotThrowAnyException();
      }
    });
    try {
      assertThat(
              api.send(
                      REQUESTS,
                      MandateSamples.body(order, MandateSamples.content(0, 1, 2), fields),
                      "")
                  .statusCode())
          .isEqualTo(202);

      assertThat(slice(batch, 2, 2, 3).body()).contains("mandate:slot-used");
      assertThat(use(batch, 1, Map.of("mandate", id, "slot", 1)).body())
          .contains("another request has the same entry");
      List<String> listed = new ArrayList<>();
      String next = "";
      do {
        JsonNode page =
            json(
                api.send(
                    REQUESTS + "/history?limit=2&text=" + order.id().hex() + "&after=" + next,
                    "",
                    ""));
        page.get("requests").forEach(row -> listed.add(row.get("id").asText()));
        next = page.get("next").asText();
      } while (!next.isEmpty() && listed.size() < 9);
      assertThat(listed)
          .containsExactlyInAnyOrderElementsOf(
              Stream.of(0, 1, 2).map(slot -> samples.use(batch, slot, slot).id().hex()).toList());
      json(api.send(REQUESTS + "/" + order.id().hex() + "/cancel", "{}", ""));
    } finally {
      checked.countDown();
      api.watch(message -> {});
    }

    assertThat(json(use(batch, 1, Map.of("mandate", id, "slot", 1))).get("state").asText())
        .isEqualTo("signed");
    assertThat(slice(batch, 1, 1, 2).body()).contains("mandate:slot-used");
  }

  @Test
  void aSliceIsRefusedWithABadEntryOrWithoutItsBatch() throws Exception {
    Mandate batch = samples.batch(5);
    approved(batch);

    assertThat(slice(batch, 0, 0, 1, 4).body()).contains("request:digest");
    assertThat(
            api.send(
                    REQUESTS,
                    MandateSamples.body(
                        samples.order(batch, 0, 0, 1), MandateSamples.content(0, 1), Map.of()),
                    "")
                .statusCode())
        .isEqualTo(400);
    assertThat(json(slice(batch, 0, 0, 1, 2)).get("state").asText()).isEqualTo("signed");
  }

  /** Here the history cannot answer at all. In use, it is too slow for a batch's entries. */
  @Test
  void aRingWithOldArchivesSignsEntriesWithoutTheHistory(@TempDir Path folder) throws Exception {
    Files.createFile(folder.resolve("archive-20200101T000000Z-0123456789abcdef.journal"));
    Files.createFile(folder.resolve(RequestHistory.FOLDER));
    ApiFixture old = new ApiFixture(RING, new byte[1], folder, "agents-1", "agents-2", "agents-3");
    try {
      assertThat(old.send(REQUESTS + "/" + "0".repeat(64), "", "").body()).contains("history");
      Mandate batch = samples.batch(2);
      approved(old, batch);

      JsonNode signed = json(old.send(REQUESTS + "?wait=30", entry(batch, 0, 0), ""));

      assertThat(signed.get("state").asText()).isEqualTo("signed");
    } finally {
      old.end();
    }
  }

  @Test
  void approversDecideOnTheGrantAndNotOnItsUses() throws Exception {
    Mandate grant = samples.grant(5);
    String id = approved(grant);
    json(use(grant, 0, Map.of("mandate", id)));
    SignedRequest use = samples.use(grant, 0, 0);
    String agent = "agent-3-1";
    assertThat(json(api.send("/v1/oversight", "", "")).get("grants"))
        .anyMatch(one -> one.get("id").asText().equals(id) && one.get("used").asInt() == 1);
    assertHiddenFromAnotherRequester(id);
    assertThat(api.send(REQUESTS + "/" + use.id().hex(), "", "").body())
        .contains("did not see this document");
    assertThat(
            json(api.send(REQUESTS + "/history?text=" + use.id().hex(), "", ""))
                .at("/requests/0/underKind")
                .asText())
        .isEqualTo("grant");

    assertThat(
            api.call(agent, "/v1/inbox/" + use.id().hex() + "/approval", api.approval(agent, use))
                .body())
        .contains("mandate:use");
    assertThat(use(grant, 1, Map.of("mandate", id, "slot", 4)).body()).contains("mandate:slot");
    assertThat(use(grant, 1, Map.of("slot", 4)).statusCode()).isEqualTo(400);
    assertThat(use(grant, 1, Map.of("mandate", "0".repeat(64))).statusCode()).isEqualTo(404);
    assertThat(use(grant, 1, Map.of("mandate", use.id().hex())).body()).contains("mandate:parent");
    String otherEnd = "{\"statement\": \"" + samples.end(samples.grant(6)) + "\"}";
    assertThat(api.send(REQUESTS + "/" + id + "/end", otherEnd, "").body()).contains("mandate:end");
    assertThat(json(api.send(REQUESTS + "/grants", "", "")).at("/grants/0/used").asInt())
        .isEqualTo(1);

    json(
        api.call(
            agent,
            "/v1/inbox/" + id + "/dissent",
            api.dissent(agent, grant.parent(), Dissent.REFUSE)));
    assertThat(json(api.send(REQUESTS + "/" + id, "", "")).at("/people/declined/0/agent").asText())
        .isEqualTo(agent);
    json(
        api.send(
            REQUESTS + "/" + id + "/end", "{\"statement\": \"" + samples.end(grant) + "\"}", ""));
    assertThat(api.send("/v1/oversight", "", "").body()).doesNotContain(id);
  }

  private static void assertHiddenFromAnotherRequester(String grant) throws Exception {
    List<RequestView> views =
        List.of(
            Json.readIgnoringUnknown(
                "api",
                Json.write(json(api.send(REQUESTS + "/" + grant, "", ""))),
                RequestView.class));
    TestRing made = RING.copy();
    TestPeople people = new TestPeople(made);
    people.upgrade(made.ring(), 6);
    assertThat(NotableRequestViews.of(views, made.ring(), TestRing.VISITOR).grants()).hasSize(1);

    var limited = new AccessPolicy.Requester(TestRing.VISITOR, "", List.of(TestRing.MAIN));
    people.take(made.ring(), RingChange.of(made.ring()).policy(policy -> policy.with(limited)));
    assertThat(NotableRequestViews.of(views, made.ring(), TestRing.VISITOR).grants()).isEmpty();
  }
}
