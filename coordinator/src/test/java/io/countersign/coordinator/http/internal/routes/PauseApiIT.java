package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.ApiFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.assessment.internal.PauseView;
import io.countersign.coordinator.MandateSamples;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.PauseReceipt;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.testing.TestPauses;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a pause over real TLS, across restarts. */
@Timeout(90)
class PauseApiIT {
  private static final String PAUSES = "/v1/inbox/pauses";
  private static final String RESUME = PAUSES + "/resume";
  private static final byte[] DOCUMENT = {1, 2, 3};

  private final TestRing made = TestRing.shared(2, 3, 2, 2);
  private final Ring ring = made.ring();
  private final TestPeople people = new TestPeople(made);
  private final TestPauses pauses = new TestPauses(people, ring, Instant.now());
  private final Path folder;
  private ApiFixture api;

  PauseApiIT(@TempDir Path folder) throws Exception {
    this.folder = folder;
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    people.upgrade(ring, 6);
    api = new ApiFixture(made, DOCUMENT, folder);
  }

  @AfterEach
  void end() throws Exception {
    api.end();
  }

  @Test
  void aPauseHoldsRequestsAcrossRestartsAndItsEndEndsThoseThatAreNotKept() throws Exception {
    SignedRequest kept = api.submit();
    SignedRequest dropped = api.submit();
    MandateSamples samples = new MandateSamples(made, Instant.now());
    Mandate grant = samples.grant(5);
    api.send("/v1/requests", MandateSamples.body(grant.parent(), grant.content(), Map.of()), "");
    approve(grant.parent());
    String use =
        MandateSamples.body(
            samples.use(grant, 0, 0),
            MandateSamples.document(0),
            Map.of("mandate", grant.parent().id().hex()));
    SignedPause pause = pauses.ofKey("cy");

    assertThat(call("bo", PAUSES, pause.text()).body()).contains("pause:right");
    json(call("cy", PAUSES, pause.text()));
    assertThat(json(call("cy", PAUSES, pause.text())).get("pauses")).hasSize(1);
    assertThat(
            PauseReceipt.verified(await(PauseView.STOPPED).at("/receipts/1").asText(), ring)
                .pause())
        .isEqualTo(pause.id());
    assertThat(api.send("/v1/requests", use, "").body())
        .contains("request:paused: cy paused key main at 20", "CI was stolen");
    approve(kept);
    approve(dropped);
    assertThat(show(kept, 0).get("missing").asText()).contains("cy paused key main");
    json(
        call(
            "ada",
            RESUME,
            pauses.resume("ada", pause, List.of(), List.of(kept.id().hex(), dropped.id().hex()))));
    assertThat(await(PauseView.STOPPED).get("waiting").findValuesAsText("id"))
        .hasSize(3)
        .startsWith(grant.parent().id().hex());
    JsonNode held = json(call("bo", PAUSES + "/requests?pause=" + pause.id(), "")).get("requests");
    assertThat(held.findValuesAsText("request")).hasSize(3).startsWith(grant.parent().jws().text());
    assertThat(held.findValuesAsText("grant")).containsExactly(grant.content().hex(), "", "");

    restart();
    assertThat(await(PauseView.STOPPED).get("resumedBy")).hasSize(1);
    assertThat(show(kept, 0).get("attempts").asInt()).isZero();
    json(call("bo", RESUME, pauses.resume("bo", pause, List.of(), List.of(kept.id().hex()))));

    assertThat(show(kept, 30).get("state").asText()).isEqualTo("signed");
    assertThat(show(dropped, 30).get("reason").asText()).contains("did not keep");
    assertThat(show(grant.parent(), 30).get("state").asText()).isEqualTo("refused");
    restart();
    await(PauseView.RESUMED);
    assertThat(call("cy", PAUSES, pause.text()).body()).contains("pause:ended");
    assertThat(api.send("/v1/requests", use, "").body()).contains("did not keep");
    api.submit();
  }

  @Test
  void aPauseDoesNotQueueBehindRequests() throws Exception {
    api.intercept(neverAnswered -> true);

    json(call("cy", PAUSES, pauses.of("cy", true, Pause.REQUESTER, TestRing.REQUESTER).text()));

    await(PauseView.STOPPED);
  }

  private void approve(SignedRequest request) throws Exception {
    for (String name : List.of("ada", "bo")) {
      StringJoiner all = new StringJoiner(" ");
      ring.inForce(Role.DEVICE)
          .forEach(device ->
              all.add(people.approve(ring, name, device.name(), request, "").jws().text()));
      json(call(name, "/v1/inbox/" + request.id().hex() + "/approval", all.toString()));
    }
  }

  private JsonNode show(SignedRequest request, int wait) throws Exception {
    return json(api.send("/v1/requests/" + request.id().hex() + "?wait=" + wait, "", ""));
  }

  /** Repeats a call while the coordinator reads its journal. */
  private HttpResponse<String> call(String name, String target, String evidence) throws Exception {
    HttpResponse<String> response = api.call(people, name, target, evidence);
    for (int tries = 0; tries < 500 && response.statusCode() == 503; tries++) {
      response = api.call(people, name, target, evidence);
    }
    return response;
  }

  private JsonNode await(String state) throws Exception {
    HttpResponse<String> response = api.send("/v1/pauses", "", "");
    for (int tries = 0; !response.body().contains('"' + state + '"'); tries++) {
      assertThat(tries).as(response.body()).isLessThan(20_000);
      response = api.send("/v1/pauses", "", "");
    }
    return json(response).at("/pauses/0");
  }

  private void restart() throws Exception {
    api.end();
    api = new ApiFixture(made, DOCUMENT, folder);
  }
}
