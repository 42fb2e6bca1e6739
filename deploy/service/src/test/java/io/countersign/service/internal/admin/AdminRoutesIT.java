package io.countersign.service.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import io.countersign.agent.internal.factor.Totp;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.audit.Usage;
import io.countersign.service.internal.http.ServiceApi;
import io.countersign.service.internal.keys.EngineStatus;
import io.countersign.service.internal.logon.CriticalSettings;
import io.countersign.service.internal.node.OperatedService;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bouncycastle.util.encoders.Base32;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdminRoutesIT {
  private static final String DEMO = "local:demo";
  private static final String AUDITOR = "local:auditor";
  private static final Map<String, String> NONE = Map.of();

  private volatile Instant now = Instant.now();
  private OperatedService service;
  private int serial = 1;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
    service = new OperatedService(folder, URI.create("https://localhost:1"), clock);
  }

  @BeforeEach
  void seal() {
    service.life.seal("the test");
    now = now.plus(Duration.ofDays(2));
  }

  @AfterAll
  void stop() throws Exception {
    service.close();
  }

  private static JsonNode description() throws Exception {
    try (var in = ServiceApi.class.getResourceAsStream("openapi.json")) {
      return Json.read("test", in.readAllBytes(), JsonNode.class);
    }
  }

  @Test
  void theDescriptionHasEveryRoute() throws Exception {
    List<String> described =
        description().path("paths").properties().stream()
            .filter(path -> path.getKey().startsWith(Calls.PREFIX))
            .map(path -> (path.getValue().has("post") ? "POST " : "GET ") + path.getKey())
            .toList();

    assertThat(service.routes)
        .filteredOn(route -> route.path().startsWith(Calls.PREFIX))
        .map(route -> route.method() + " " + route.path())
        .containsExactlyInAnyOrderElementsOf(described);
  }

  @Test
  void theDescriptionHasEveryField() throws Exception {
    JsonNode schemas = description().at("/components/schemas");
    Map.ofEntries(
            Map.entry("OperatorState", Calls.State.class),
            Map.entry("DualControl", CriticalSettings.Report.class),
            Map.entry("AuditTrail", Audit.Trail.class),
            Map.entry("KeyVersion", Calls.Key.class),
            Map.entry("KeyVersions", Calls.Keys.class),
            Map.entry("Engine", EngineStatus.class),
            Map.entry("Engines", Calls.Engines.class),
            Map.entry("PolicyText", Calls.PolicyText.class),
            Map.entry("UsageLine", Usage.Line.class),
            Map.entry("Usage", Usage.Report.class),
            Map.entry("AuditLines", Calls.Entries.class),
            Map.entry("Rotation", Calls.Rotate.class),
            Map.entry("Export", Calls.Export.class),
            Map.entry("ExportedKey", Calls.Exported.class),
            Map.entry("Import", Calls.Import.class),
            Map.entry("Invitee", Calls.Invite.class),
            Map.entry("Invitation", Calls.Invitation.class),
            Map.entry("SignIn", Calls.Password.class),
            Map.entry("SecondFactorQuestion", Calls.Question.class),
            Map.entry("SecondFactor", Calls.Answer.class),
            Map.entry("Session", Calls.SignedIn.class))
        .forEach((name, type) ->
            assertThat(schemas.path(name).path("properties").fieldNames())
                .toIterable()
                .as(name)
                .containsExactlyElementsOf(
                    Stream.of(type.getRecordComponents()).map(one -> one.getName()).toList()));
  }

  private JsonNode call(String name, Object body, String token, X509Certificate... shown)
      throws Exception {
    WebRoute route =
        service.routes.stream()
            .filter(one -> one.path().equals(Calls.PREFIX + name))
            .findFirst()
            .orElseThrow();
    var call =
        new WebRoute.Call(
            "",
            InetAddress.getLoopbackAddress(),
            header -> token.isEmpty() ? Optional.empty() : Optional.of("Bearer " + token),
            () -> Json.write(body),
            Map.of(),
            List.of(shown));
    return Json.read("test", route.handler().answer(call).body().toByteArray(), JsonNode.class);
  }

  private JsonNode asRequester(String name, Object body) throws Exception {
    return call(name, body, "", service.certificateOf(TestRing.REQUESTER));
  }

  private String invite(String name) throws Exception {
    return asRequester("invite", new Calls.Invite(name)).get("link").asText().replaceAll(".*/", "");
  }

  private JsonNode password(String name, String invitation) throws Exception {
    return call("sign-in", new Calls.Password(name, OperatedService.PASSWORD, invitation), "");
  }

  private String answer(JsonNode question, String code) throws Exception {
    var answer = new Calls.Answer(question.get("ticket").asText(), "totp", code);
    return call("second-factor", answer, "").get("token").asText();
  }

  private String code(JsonNode offer) {
    return Totp.code(Base32.decode(offer.get("totpSecret").asText()), Totp.step(now));
  }

  private String enrolled(String name) throws Exception {
    JsonNode offer = password(name, invite(name));
    return answer(offer, code(offer));
  }

  private static void refused(String code, ThrowingCallable call) {
    assertThatExceptionOfType(ServiceException.class)
        .isThrownBy(call)
        .satisfies(e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void aPasswordAloneGivesNoSessionAndEnrolsNothing() throws Exception {
    String invitation = invite(DEMO);
    refused("not-enrolled", () -> password(DEMO, ""));
    refused("not-enrolled", () -> password(DEMO, "guessed"));
    refused("not-enrolled", () -> password(AUDITOR, invitation));
    JsonNode first = password(DEMO, invitation);
    JsonNode second = password(DEMO, invitation);
    refused("signed-out", () -> call("state", NONE, first.get("ticket").asText()));
    refused("signed-out", () -> call("state", NONE, ""));

    String token = answer(first, code(first));

    assertThat(call("state", NONE, token).at("/service/state").asText()).isEqualTo("sealed");
    refused("signed-out", () -> answer(second, code(second)));
    refused("not-enrolled", () -> password(DEMO, invitation));
    String late = invite(DEMO);
    refused("signed-out", () -> call("state", NONE, token));
    now = now.plus(Duration.ofHours(25));
    refused("not-enrolled", () -> password(DEMO, late));
  }

  @Test
  void aCodeWorksOnceAndGuessingIsSlowedDown() throws Exception {
    JsonNode offer = password(DEMO, invite(DEMO));
    String token = answer(offer, code(offer));
    JsonNode question = password(DEMO, "");
    assertThat(question.get("totpSecret").asText()).isEmpty();
    for (int i = 0; i < 5; i++) {
      refused("wrong-factor", () -> answer(question, code(offer)));
    }
    refused("throttled", () -> answer(question, code(offer)));

    now = now.plusSeconds(60);
    String later = answer(question, code(offer));

    call("sign-out", NONE, later);
    refused("signed-out", () -> call("state", NONE, later));
    assertThat(call("state", NONE, token).get("caller").asText()).isEqualTo(DEMO);
    now = now.plus(Duration.ofMinutes(16));
    refused("signed-out", () -> call("state", NONE, token));
  }

  @Test
  void anAuditorOnlyReadsAndRolesFollowThePolicyAtOnce() throws Exception {
    String token = enrolled(AUDITOR);
    for (WebRoute route : service.routes) {
      String name = route.path().replace(Calls.PREFIX, "");
      if (route.method().equals("POST") && !name.matches("sign-.*|second-factor")) {
        refused("denied", () -> call(name, NONE, token));
      }
    }
    assertThat(call("audit", NONE, token).at("/lines/0").asText()).contains(AUDITOR, "denied");
    assertThat(call("policy", NONE, token).get("text").asText()).contains(AUDITOR);

    service.adopt(++serial, "\"ring:" + TestRing.REQUESTER + "\"");
    refused("denied", () -> call("audit", NONE, token));
    assertThat(asRequester("audit", NONE).has("lines")).isTrue();
    service.adopt(++serial, '"' + AUDITOR + '"');
  }

  @Test
  void aRequesterWithoutARoleMayOnlyAskForUnsealing() throws Exception {
    X509Certificate shown = service.certificateOf("one");

    assertThat(call("unseal", NONE, "", shown).get("may").toString())
        .isEqualTo("[\"state\",\"findings\",\"dual-control\",\"unseal\"]");
    refused("denied", () -> call("stop", NONE, "", shown));
    assertThat(service.life.status().ready()).isTrue();
  }

  @Test
  void keysNeedAnUnsealedServiceAndAnExportNeedsTheRecord() throws Exception {
    Calls.Rotate invoices = new Calls.Rotate("invoices");
    refused("sealed", () -> asRequester("rotate", invoices));
    asRequester("unseal", NONE);
    int version = asRequester("rotate", invoices).get("version").asInt();

    assertThat(asRequester("rotate", invoices).get("version").asInt()).isEqualTo(version + 1);
    refused("not-found", () -> asRequester("rotate", new Calls.Rotate("other")));
    refused("denied", () -> asRequester("export", new Calls.Export("invoices", 1, "")));
  }

  private void control(String terms) throws Exception {
    service.adopt(++serial, '"' + AUDITOR + '"', "\ndual-control { " + terms + " }");
  }

  @Test
  void aCertificateIsOneFactorUnlessThePolicyExemptsIt() throws Exception {
    String name = "ring:" + TestRing.REQUESTER;
    X509Certificate own = service.certificateOf(TestRing.REQUESTER);
    control("certificate-alone = [\"" + name + "\"]");
    assertThat(asRequester("dual-control", NONE).at("/singleFactor/0").asText()).isEqualTo(name);
    var accept = new Calls.Password("", "", invite(name));
    control("certificate-alone = []");
    asRequester("unseal", NONE);
    refused("second-factor-needed", () -> asRequester("stop", NONE));
    refused("second-factor-needed", () -> invite(name));
    refused("logon-failed", () -> call("sign-in", accept, ""));

    JsonNode offer = asRequester("sign-in", accept);
    String token = answer(offer, code(offer));
    refused("logon-failed", () -> call("stop", NONE, token));
    refused("signed-out", () -> call("stop", NONE, token, service.certificateOf("one")));
    assertThat(call("stop", NONE, token, own).at("/service/state").asText()).isEqualTo("stopped");
    control("");
  }

  @Test
  void anApprovalCoversOneImportOfOneKey() throws Exception {
    asRequester("unseal", NONE);
    JWEObject jwe =
        new JWEObject(
            new JWEHeader(JWEAlgorithm.ECDH_ES_A256KW, EncryptionMethod.A256GCM),
            new Payload(new OctetSequenceKey.Builder(new byte[32]).build().toJSONString()));
    jwe.encrypt(new ECDHEncrypter(ECKey.parse(asRequester("import-key", NONE).toString())));
    var given = new Calls.Import("invoices", jwe.serialize());
    String hash = Octets.of(given.jwe().getBytes(StandardCharsets.UTF_8)).sha256().hex();
    control("imports = [\"invoices import 1 " + hash + "\"]");

    refused("denied", () -> asRequester("import", new Calls.Import("invoices", given.jwe() + "A")));
    assertThat(asRequester("import", given).get("imported").asBoolean()).isTrue();
    refused("denied", () -> asRequester("import", given));
    control("");
  }
}
