package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.ApiFixture.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a delegation over real TLS, across restarts. */
class DelegationApiIT {
  private static final String DELEGATIONS = "/v1/inbox/delegations";
  private static final byte[] DOCUMENT = {1, 2, 3};

  private final TestRing made = TestRing.shared(2, 3, 2, 2);
  private final Ring ring = made.ring();
  private final TestPeople people = new TestPeople(made);
  private final TestDelegation delegation = new TestDelegation(people, ring);
  private final Instant until = Instant.now().plus(Duration.ofDays(1));
  private final Path folder;
  private ApiFixture api;

  DelegationApiIT(@TempDir Path folder) throws Exception {
    this.folder = folder;
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    api = started();
  }

  @AfterEach
  void end() throws Exception {
    api.end();
  }

  @Test
  void aDelegateActsUntilTheRevocationWhichReachesDevicesAfterARestartToo() throws Exception {
    String certificate = delegation.plain("ada", "bo", until);
    SignedRequest request = api.submit();
    String path = "/v1/inbox/" + request.id().hex();
    assertRefused("bo", path + "?for=ada", "", "delegation:none");
    assertRefused("bo", DELEGATIONS, certificate, "delegation:principal");
    assertRefused("ada", DELEGATIONS, "nonsense", "jws");
    assertThat(call("ada", DELEGATIONS, certificate))
        .isEqualTo(call("ada", DELEGATIONS, certificate));
    assertRefused("bo", DELEGATIONS, delegation.plain("bo", "ada", until), "delegation:loop");
    assertThat(call("cy", DELEGATIONS, "").get("delegations")).isEmpty();
    assertThat(call("bo", "/v1/inbox?for=ada", "").findValuesAsText("id"))
        .containsExactly(request.id().hex());

    StringJoiner approvals = new StringJoiner(" ");
    Via via = new Via(certificate, List.of());
    call("bo", path + "?for=ada", "")
        .get("chains")
        .fieldNames()
        .forEachRemaining(device ->
            approvals.add(delegation.approve("ada", device, request, "", via).jws().text()));
    call("bo", path + "/approval?for=ada", approvals.toString());
    restart();
    assertThat(call("cy", path, "").at("/view/people/text").asText())
        .contains("approved by bo for ada, until");

    CountDownLatch forwarded = revocations();
    call("ada", DELEGATIONS + "/revocation", delegation.revocation(certificate));
    assertThat(forwarded.await(30, TimeUnit.SECONDS)).isTrue();
    assertThat(call("cy", path, "").at("/view/people/approved")).isEmpty();

    api.end();
    CountDownLatch again = new CountDownLatch(3);
    api = new ApiFixture(made, DOCUMENT, folder, counting(again));
    assertThat(again.await(30, TimeUnit.SECONDS)).isTrue();
    assertRefused("bo", path + "/content?for=ada", "", "ada has revoked this delegation");
    assertRefused("ada", DELEGATIONS, certificate, "delegation:revoked");
    assertThat(json(api.send("/v1/delegations", "", "")).findValuesAsText("state"))
        .containsExactly("revoked");
    call("bo", DELEGATIONS, delegation.plain("bo", "ada", until));

    SignedRequest admin = made.adminRequest(DOCUMENT, Instant.now());
    api.enter(admin);
    assertThat(call("ada", "/v1/inbox?for=bo", "").findValuesAsText("id"))
        .containsExactly(request.id().hex());
    assertRefused(
        "ada", "/v1/inbox/" + admin.id().hex() + "?for=bo", "", "with the key of this request");
  }

  @Test
  void aSubstitutionIsListedAsUsedUpOnceItsCountIsReached() throws Exception {
    api.end();
    List<String> devices = List.of("device-1", "device-2", "device-3");
    String node = ring.parties(Role.AGENTS).get(0).name();
    people.take(ring, delegation.addHeld(RingChange.of(ring), "eve", node, devices));
    api = started();
    DelegationCertificate any =
        DelegationCertificate.read(delegation.substitution("eve", 1, until, "bo"));
    String twice =
        new DelegationCertificate(
                any.v(),
                any.ring(),
                "eve",
                any.card(),
                any.kind(),
                any.delegates(),
                1,
                any.notBefore(),
                any.until(),
                List.of(),
                2,
                any.nonce())
            .sign(people.signer("eve"));
    call("eve", DELEGATIONS, twice);

    for (int use = 0; use < 2; use++) {
      assertThat(states()).containsExactly("active");
      SignedRequest request = api.submit();
      Via via = delegation.via("approve", "eve", twice, request, "bo");
      for (String device : devices) {
        call(
            "bo",
            "/v1/inbox/" + request.id().hex() + "/approval?for=eve",
            delegation.approve("eve", device, request, "", via).jws().text());
      }
    }
    awaitUsedUp();
    restart();
    awaitUsedUp();
  }

  private void awaitUsedUp() throws Exception {
    List<String> states = states();
    for (int tries = 0; tries < 2000 && states.contains("active"); tries++) {
      states = states();
    }
    assertThat(states).containsExactly("used-up");
  }

  private List<String> states() throws Exception {
    return json(api.send("/v1/delegations", "", "")).findValuesAsText("state");
  }

  /** A coordinator answers 503 until it has read its delegations from the journal. */
  private ApiFixture started() throws Exception {
    ApiFixture started = new ApiFixture(made, DOCUMENT, folder);
    for (int tries = 0; started.send("/v1/delegations", "", "").statusCode() == 503; tries++) {
      assertThat(tries).as("calls while the delegations are read").isLessThan(100_000);
    }
    return started;
  }

  private void restart() throws Exception {
    api.end();
    api = started();
  }

  private CountDownLatch revocations() {
    CountDownLatch sent = new CountDownLatch(3);
    api.watch(counting(sent));
    return sent;
  }

  private static Consumer<WireMessage> counting(CountDownLatch sent) {
    return message -> {
      if (message instanceof DeviceProtocol.Revoke) {
        sent.countDown();
      }
    };
  }

  private JsonNode call(String name, String target, String evidence) throws Exception {
    return json(api.call(people, name, target, evidence));
  }

  private void assertRefused(String name, String target, String evidence, String reason)
      throws Exception {
    HttpResponse<String> response = api.call(people, name, target, evidence);
    assertThat(response.body()).contains(reason);
    assertThat(response.statusCode()).isEqualTo(422);
  }
}
