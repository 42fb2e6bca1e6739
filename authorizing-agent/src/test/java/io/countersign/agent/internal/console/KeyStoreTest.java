package io.countersign.agent.internal.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.agent.internal.factor.Totp;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.sealed.Call;
import io.countersign.protocol.internal.sealed.SealedSender;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests W2 to W6 against the real store, folder and audit log. */
class KeyStoreTest extends StoreFixture {
  private static final Calls.Factor WRONG = new Calls.Factor(Calls.Factor.TOTP, "wrong");

  @Test
  void aPersonEnrolsIsReleasedAndCountsAfterTheRecord() throws Exception {
    ok("/enrol", application("ada", invite("ada", "device-1")));
    assertThat(refusal("/sign-in", attempt())).isEqualTo("console:consent");
    assertThat(Files.readString(file("ada.account")))
        .doesNotContain(
            "pass phrase",
            Totp.base32(secret),
            Base64.getEncoder().encodeToString(secret).substring(0, 20));
    assertThatThrownBy(() -> folder.consent("ada", PHRASE.replace('K', 'M')))
        .hasMessageContaining("not the consent phrase");
    assertThatThrownBy(() -> folder.consent("ada", "0123")).hasMessageContaining("five groups");
    assertThat(folder.list().get(0).consented()).isFalse();
    assertThat(folder.consent("ada", "\ufeffol23-4567 89ab\u2013cdef\u00a0ghjk \r\n").enrolment())
        .isEqualTo(enrolment);

    JsonNode signedIn = ok("/sign-in", attempt());
    String session = signedIn.get("session").asText();
    assertThat(signedIn.get("bundle").asText()).isEqualTo(BUNDLE);
    assertThat(refusal("/records", new Calls.Records(session, 0))).isEqualTo("console:session");
    assertThat(refusal("/prove", new Calls.Proof(session, sign("prove", "another session"))))
        .isEqualTo("console:signature");
    assertThat(store.isSignedIn(session)).isFalse();
    assertThat(ok("/prove", new Calls.Proof(session, sign("prove", session))).get("state").asText())
        .isEqualTo("waiting");
    Calls.Overview overview = new Calls.Overview(session, "/v1/overview/requests?limit=5");
    assertThat(refusal("/overview", overview)).isEqualTo("console:record");
    assertThat(store.maySeeRing(session)).isFalse();

    list(enrolment);
    assertThat(store.maySeeRing(session)).isTrue();
    assertThat(ok("/overview", overview).get("asked").asText()).isEqualTo(overview.target());
    for (String target :
        List.of(
            "/v1/status", "/v1/overview/../status", "/v1/overview/%2e%2e", "/v1/overview\r\nx")) {
      assertThat(refusal("/overview", new Calls.Overview(session, target)))
          .isEqualTo("console:call");
    }
    assertThat(ok("/records", new Calls.Records(session, 0)).get("records"))
        .extracting(JsonNode::asText)
        .isEqualTo(texts);
    ok("/sign-out", new Calls.BySession(session));
    assertThat(store.maySeeRing(session)).isFalse();
    assertThat(store.isSignedIn(session)).isFalse();
    assertThat(restart())
        .containsExactly(
            "console-enrolled", "console-refused", "console-consented", "console-signed-in");
  }

  @Test
  void theOverviewDoesNotOfferTheCaDatabase() throws Exception {
    enrol("device-1");
    list(enrolment);
    assertThat(refusal("/overview", new Calls.Overview(signIn(), "/v1/overview/keys/main/crl")))
        .isEqualTo("console:call");
  }

  @Test
  void anInvitationServesOnceForOneNameAndNodeAndExpires() throws Exception {
    String superseded = invite("ada", "device-1");
    String invitation = invite("ada", "device-1");
    String unused = invite("bo", "device-1");
    assertThat(refusal("/invitation", new Calls.ByInvitation(superseded)))
        .isEqualTo("console:invitation");
    assertThat(refusal("/enrol", application("bo", invitation))).isEqualTo("console:call");
    Calls.Enrol good = application("ada", invitation);
    assertThat(
            refusal(
                "/enrol",
                new Calls.Enrol(
                    invitation, newKeys("ada", "agents-1"), good.wrapped(), good.factor())))
        .isEqualTo("console:call");
    assertThat(refusal("/enrol", new Calls.Enrol(invitation, enrolment, good.wrapped(), WRONG)))
        .isEqualTo("console:factor");
    ok("/enrol", good);
    assertThat(refusal("/enrol", good)).isEqualTo("console:invitation");
    assertThatThrownBy(() -> invite("ada", "device-1"))
        .hasMessageContaining("member account erase ada");
    ok("/records", new Calls.Records(unused, 0));
    now = now.plusSeconds(600);
    assertThat(refusal("/invitation", new Calls.ByInvitation(unused)))
        .isEqualTo("console:invitation");
  }

  @Test
  void noCodeCountsTwiceEvenAfterARestart() throws Exception {
    enrol("");
    Calls.Attempt attempt = attempt();
    ok("/sign-in", attempt);
    restart();
    assertThat(refusal("/sign-in", attempt)).isEqualTo("console:sign-in");
  }

  @Test
  void aStrangersCallsTakeNoPlaceInTheMemoryOfSealedCalls() throws Exception {
    enrol("");
    Octets key = ring.party(NODE).orElseThrow().agreement();
    try (var page = new SealedSender(ring.genesis().hex(), NODE, key, () -> now)) {
      Map.of(
              "/challenge", new Calls.ByName("ada"),
              "/sign-in", new Calls.Attempt("ada", "", WRONG),
              "/sign-out", new Calls.BySession("none"),
              "/account", new Calls.BySession("none"))
          .forEach((target, body) -> {
            byte[] call = page.seal(Call.post(target, "", Json.write(body)));
            assertThat(page.open(call, store.serve(call, source)).status())
                .isEqualTo(page.open(call, store.serve(call, source)).status());
          });

      byte[] call = page.seal(Call.post("/sign-in", "", Json.write(attempt())));
      assertThat(page.open(call, store.serve(call, source)).status()).isEqualTo(200);
      assertThatThrownBy(() -> store.serve(call, source)).hasMessageContaining("already used");
    }
  }

  @Test
  void unknownNamesGetTheSameAnswersAndThrottling() throws Exception {
    enrol("device-1");
    source = "192.0.2.66";
    List<String> names = List.of("ada", "nobody", "../<b>\u00e9");
    for (int i = 0; i < 6; i++) {
      if (i == 5) {
        store.sweep();
        assertThat(restart())
            .containsSubsequence("console-sign-in-failed", "console-sign-in-failed");
      }
      List<JsonNode> answers =
          names.stream()
              .map(name -> call("/sign-in", new Calls.Attempt(name, "", WRONG)))
              .distinct()
              .toList();
      assertThat(answers).hasSize(1);
      assertThat(answers.get(0).get("retryAfter").asLong()).isEqualTo(i < 5 ? 0 : 30);
    }
    List<JsonNode> ids = names.stream().map(name -> challenge(name).get("credentials")).toList();
    restart();
    assertThat(ids)
        .doesNotHaveDuplicates()
        .allMatch(one -> one.size() == 4)
        .isEqualTo(names.stream().map(name -> challenge(name).get("credentials")).toList());

    Calls.Attempt right = attempt();
    now = now.minusSeconds(1);
    assertThat(refusal("/sign-in", right)).isEqualTo("console:throttled");
    source = "192.0.2.1";
    ok("/sign-in", right);
  }

  private JsonNode challenge(String name) {
    return ok("/challenge", new Calls.ByName(name));
  }

  private Calls.Attempt attempt(SoftPasskey passkey, String origin)
      throws GeneralSecurityException {
    String challenge = challenge("ada").get("challenge").asText();
    return new Calls.Attempt("ada", challenge, passkey.get(origin, challenge));
  }

  @Test
  void aPasskeyReplacesTheCodeAndIsBoundToOriginChallengeAndCounter() throws Exception {
    enrol("device-1");
    String other = signIn();
    String session = signIn();
    SoftPasskey passkey = new SoftPasskey();
    Calls.Factor created =
        passkey.create(
            ORIGIN, ok("/factor-setup", new Calls.ByToken(session)).get("challenge").asText());
    String signature = sign("add-factor", session, "passkey", created.response(), "true");
    assertThat(refusal("/add-factor", new Calls.NewFactor(session, created, false, signature)))
        .isEqualTo("console:signature");
    ok("/add-factor", new Calls.NewFactor(session, created, true, signature));
    assertThat(List.of(store.isSignedIn(session), store.isSignedIn(other)))
        .containsExactly(true, false);
    assertThat(challenge("ada").get("credentials"))
        .extracting(JsonNode::asText)
        .hasSize(4)
        .contains(passkey.id());

    Calls.Attempt good = attempt(passkey, ORIGIN);
    ok("/sign-in", good);
    passkey.setCounter(7);
    assertThat(refusal("/sign-in", good)).isEqualTo("console:sign-in");
    Calls.Attempt late = attempt(passkey, ORIGIN);
    now = now.plusSeconds(301);
    for (Calls.Attempt wrong :
        List.of(
            late,
            attempt(),
            attempt(passkey, "https://example.com"),
            attempt(new SoftPasskey(), ORIGIN),
            new Calls.Attempt("ada", "!", new Calls.Factor("passkey", "{}")))) {
      assertThat(refusal("/sign-in", wrong)).isEqualTo("console:sign-in");
    }
    ok("/sign-in", attempt(passkey, ORIGIN));
    assertThat(refusal("/sign-in", attempt(passkey, ORIGIN)))
        .as("a clone's counter")
        .isEqualTo("console:sign-in");
  }

  @Test
  void aNewPassPhraseNeedsTheKeyAndAnOldFileIsNotServed() throws Exception {
    enrol("device-1");
    String session = signIn();
    byte[] old = Files.readAllBytes(file("ada.account"));
    String signature = sign("change-pass-phrase", session, "new");
    assertThat(refusal("/change-pass-phrase", new Calls.NewPassPhrase(session, "other", signature)))
        .isEqualTo("console:signature");
    ok("/change-pass-phrase", new Calls.NewPassPhrase(session, "new", signature));

    // A crash after the log entry leaves the new revision staged.
    Files.move(file("ada.account"), file("ada.staged"));
    Files.write(file("ada.account"), old);
    restart();
    assertThat(ok("/sign-in", attempt()).get("bundle").asText()).isEqualTo("new");
    Files.write(file("ada.account"), old);
    assertThat(refusal("/sign-in", attempt())).isEqualTo("console:sign-in");
  }

  @Test
  void aNewKeyPairWaitsForTheRecordAndRevocationErasesIt() throws Exception {
    enrol("device-1");
    list(enrolment);
    String session = signIn();
    var current = people.signer("ada");
    String serial = folder.list().get(0).serial();
    String next = newKeys("ada", NODE);
    Calls.NewKeyPair change =
        new Calls.NewKeyPair(
            session, next, "next", sign(current, "change-key-pair", session, next, "next"));
    ok("/change-key-pair", change);
    assertThat(refusal("/change-key-pair", change)).isEqualTo("console:conflict");
    ok("/drop-key-pair", new Calls.Proof(session, sign(current, "drop-key-pair", session)));
    ok("/change-key-pair", change);
    assertThat(folder.list().get(0).nextEnrolment()).isEqualTo(next);
    assertThat(ok("/sign-in", attempt()).get("bundle").asText()).isEqualTo(BUNDLE);

    list(next);
    assertThat(store.isSignedIn(session)).isFalse();
    assertThat(ok("/sign-in", attempt()).get("bundle").asText()).isEqualTo("next");
    assertThat(file("ada." + serial + ".archived")).content().contains(enrolment);

    people.take(ring, RingChange.of(ring).revoke("ada"));
    store.sweep();
    assertThat(file("ada.account")).doesNotExist();
    assertThat(restart()).endsWith("console-erased");
  }

  @Test
  void aKeyThatTheRecordListsElsewhereIsNotHandedOut() throws Exception {
    enrol("device-1");
    list(Enrolment.verified(enrolment).served("agents-1").sign(people.signer("ada")));
    assertThat(refusal("/sign-in", attempt())).isEqualTo("console:record");
  }

  @Test
  void anErasedViewerStaysErasedAndCanStartAgain() throws Exception {
    enrol("");
    String session = signIn();
    ok("/overview", new Calls.Overview(session, "/v1/overview"));
    byte[] old = Files.readAllBytes(file("ada.account"));
    assertThat(List.of(folder.erase("ada"), folder.erase("bo"))).containsExactly(true, false);
    assertThat(store.isSignedIn(session)).isFalse();
    Files.write(file("ada.account"), old);
    restart();
    assertThat(refusal("/sign-in", attempt())).isEqualTo("console:sign-in");
    enrol("");
    session = signIn();
    now = now.plus(Duration.ofMinutes(31));
    assertThat(store.isSignedIn(session)).isFalse();
  }

  @Test
  void malformedCallsAndAnUnwritableLogGiveNothing() throws Exception {
    enrol("device-1");
    for (String body :
        List.of(
            "",
            "null",
            "[]",
            "{}",
            "{\"name\":1}",
            " ".repeat(KeyStoreService.MAX_CALL_BYTES) + "{\"name\":\"ada\"}")) {
      assertThat(store.call("/challenge", body.getBytes(UTF_8), source).status()).isEqualTo(400);
    }
    log.close();
    assertThat(refusal("/sign-in", attempt())).isEqualTo("console:halted");
  }

  /** Copies the log, lets the node go on, and then copies the accounts. */
  private Map<Path, byte[]> backUp(Runnable meanwhile) throws IOException {
    Map<Path, byte[]> copy = new HashMap<>();
    for (Path file : filesIn(directory.resolve("log"))) {
      copy.put(file, Files.readAllBytes(file));
    }
    meanwhile.run();
    for (String name : folder.filesToBackUp()) {
      if (Files.exists(file(name))) {
        copy.put(file(name), Files.readAllBytes(file(name)));
      }
    }
    return copy;
  }

  private void restore(Map<Path, byte[]> copy) throws IOException {
    log.close();
    for (Path file : filesIn(directory)) {
      Files.delete(file);
    }
    for (Map.Entry<Path, byte[]> file : copy.entrySet()) {
      DurableFiles.create(file.getKey(), file.getValue());
    }
    folder.suspendAll();
    restart();
  }

  private static List<Path> filesIn(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  @Test
  void aRestoredAccountWorksOnceReleasedUnlessARecordRevokedIt() throws Exception {
    enrol("device-1");
    list(enrolment);
    Map<Path, byte[]> backup = backUp(this::signIn);
    restore(backup);
    assertThat(refusal("/sign-in", attempt())).isEqualTo("console:consent");
    folder.consent("ada", "");
    assertThat(ok("/sign-in", attempt()).get("bundle").asText()).isEqualTo(BUNDLE);
    assertThat(store.isSignedIn(signIn())).isTrue();

    people.take(ring, RingChange.of(ring).revoke("ada"));
    restore(backup);
    folder.consent("ada", "");
    assertThat(refusal("/sign-in", attempt())).isEqualTo("console:sign-in");
    assertThat(folder.list()).isEmpty();
  }

  @Test
  void aRestoreRevivesNeitherAUsedInvitationNorAnErasedViewer() throws Exception {
    String invitation = invite("ada", "");
    Map<Path, byte[]> invited = backUp(() -> {});
    ok("/enrol", application("ada", invitation));
    folder.consent("ada", PHRASE);
    Map<Path, byte[]> enrolled = backUp(() -> {});
    folder.erase("ada");
    store.sweep();

    restore(enrolled);
    assertThat(refusal("/sign-in", attempt())).isEqualTo("console:consent");
    restore(invited);
    assertThat(refusal("/invitation", new Calls.ByInvitation(invitation)))
        .isEqualTo("console:invitation");
  }
}
