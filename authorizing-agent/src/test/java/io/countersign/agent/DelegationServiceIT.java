package io.countersign.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.agent.internal.CardAgreement;
import io.countersign.agent.internal.delegation.DelegationCalls.Matter;
import io.countersign.agent.internal.delegation.DelegationCalls.Outcome;
import io.countersign.agent.internal.delegation.DelegationClient;
import io.countersign.agent.internal.delegation.DelegationHistory;
import io.countersign.agent.internal.delegation.DelegationService;
import io.countersign.agent.internal.held.ClearKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.CardProof;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.Rollback;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real client against the delegation service, without a network. */
class DelegationServiceIT {
  private static final String NODE = "agents-1";
  private static final String APPROVE = Statement.APPROVE;
  private static final Instant UNTIL = Asking.NOW.plusSeconds(1800);
  private static final SignedRequest REQUEST = Asking.request(1);
  private static final Map<String, ClearKey> CARDS = new TreeMap<>();

  static {
    Stream.of("ada", "ben", "cy", "dee", "eve")
        .forEach(name -> CARDS.put(name, ClearKey.generate(name, 2048)));
  }

  private final Ring ring = Asking.RING.freshRing();
  private final TestPeople people = new TestPeople(Asking.RING);
  private final List<String> log = new ArrayList<>();
  private final List<byte[]> calls = new ArrayList<>();
  private final List<String> records = new ArrayList<>(List.of(Asking.RING.text()));
  private final List<String> submitted = new ArrayList<>();
  private DelegationHistory history = new DelegationHistory();
  private long validFor = 3600;
  private String comment = "";
  private Optional<Seen> seen = Optional.empty();
  private final Path folder;
  private Instant now = Asking.NOW;
  private String unloggable = "";
  private boolean usable = true;
  private DelegationService desk;
  private final DelegationClient client = new DelegationClient(ring, NODE, this::post);

  DelegationServiceIT(@TempDir Path folder) {
    this.folder = folder;
    this.desk = started();
  }

  @AfterAll
  static void erase() {
    CARDS.values().forEach(ClearKey::close);
  }

  private void enrolPeople(boolean adaIsHeld) {
    RingChange change = people.handOver(ring);
    for (String name : List.of("ada", "ben", "cy", "dee", "eve")) {
      ClearKey card = card(name);
      Enrolment own =
          new Enrolment(
              1,
              name,
              Octets.of(card.publicKey().getEncoded()).hex(),
              Octets.of(card.agreement().orElseThrow().publicKey().getEncoded()).hex(),
              List.of(),
              now.getEpochSecond());
      enrol(
          change,
          (adaIsHeld && name.equals("ada") ? own.held(NODE, "127.0.0.1:7443") : own)
              .sign(card::sign));
    }
    take(change);
  }

  @Test
  void twoOfThreeSignAndOneDoesNot() throws InterruptedException {
    String certificate = delegate(2, 0);

    Outcome first = act("ben", APPROVE, certificate, REQUEST);
    Outcome again = act("ben", APPROVE, certificate, REQUEST);
    Outcome second = act("cy", APPROVE, certificate, REQUEST);

    assertThat(first).isEqualTo(again);
    assertThat(first.signed()).isEmpty();
    assertThat(first.missing()).isOne();
    assertThat(first.others()).containsExactly("cy", "dee");
    assertThat(second.signed()).hasSize(ring.parties(Role.DEVICE).size());
    assertThat(verified(second).names()).containsExactlyInAnyOrder("ada", "ben", "cy");
    assertThat(log)
        .containsExactly(
            "delegation-installed",
            "delegation-statement",
            "delegation-statement",
            "delegation-used");
  }

  @Test
  void eachDelegateSignsTheirOwnComment() throws InterruptedException {
    String certificate = delegate(2, 0);
    comment = "read it";
    assertThat(act("ben", APPROVE, certificate, REQUEST).missing()).isOne();
    comment = "built it";

    assertThat(verified(act("cy", APPROVE, certificate, REQUEST)).comments())
        .isEqualTo(Map.of("ben", "read it", "cy", "built it"));
  }

  @Test
  void delegatesHaveTogetherSeenWhatTheLeastOfThemSaw() throws InterruptedException {
    String certificate = delegate(2, 0);
    seen = Optional.of(Seen.SHOWN);
    refused("ben", APPROVE, certificate, REQUEST, "version 6");
    records.add(people.upgrade(ring, 6));
    assertThat(act("ben", APPROVE, certificate, REQUEST).missing()).isOne();
    seen = Optional.of(Seen.MATCHED);

    assertThat(verified(act("cy", APPROVE, certificate, REQUEST)).seen()).contains(Seen.SHOWN);
  }

  @Test
  void aRoleHasSeenWhatItsHolderSaw() throws InterruptedException {
    enrolPeople(false);
    String role = client.role("desk", List.of("ben"), "127.0.0.1:7443", "code").orElseThrow();
    setHolders(enrol(RingChange.of(ring), role), "ben");
    records.add(people.upgrade(ring, 6));
    seen = Optional.of(Seen.MATCHED);

    assertThat(verified(act("ben", APPROVE, "", REQUEST)).seen()).contains(Seen.MATCHED);
  }

  @Test
  void aDelegateWhoStatesNothingLeavesTheApprovalWithoutAStatement() throws InterruptedException {
    String certificate = delegate(2, 0);
    records.add(people.upgrade(ring, 6));
    assertThat(act("ben", APPROVE, certificate, REQUEST).missing()).isOne();
    seen = Optional.of(Seen.MATCHED);

    assertThat(verified(act("cy", APPROVE, certificate, REQUEST)).seen()).isEmpty();
  }

  @Test
  void afterARestartAWaitingDelegateIsAskedToSignAgain() throws InterruptedException {
    String certificate = delegate(2, 0);
    assertThat(act("ben", APPROVE, certificate, REQUEST).missing()).isOne();
    desk = started();

    Outcome alone = act("cy", APPROVE, certificate, REQUEST);

    assertThat(alone.signed()).isEmpty();
    assertThat(alone.signers()).containsExactly("cy");
    assertThat(alone.others()).containsExactly("ben", "dee");
    assertThat(alone.notes()).singleElement().asString().contains("ben", "again", "restart");
    assertThat(verified(act("ben", APPROVE, certificate, REQUEST)).names()).contains("ben", "cy");
  }

  @Test
  void aUseKeepsOtherRequestsWaitingAndCanBeRepeated() throws InterruptedException {
    String certificate = delegate(3, 0);
    SignedRequest other = Asking.request(2);
    for (String name : List.of("dee", "ben")) {
      assertThat(act(name, APPROVE, certificate, REQUEST).signed()).isEmpty();
      assertThat(act(name, APPROVE, certificate, other).signed()).isEmpty();
    }

    assertThat(act("cy", APPROVE, certificate, REQUEST).signed()).isNotEmpty();
    desk.sweep();
    assertThat(act("cy", APPROVE, certificate, other).signed()).isNotEmpty();
    assertThat(act("cy", APPROVE, certificate, REQUEST).signed()).isNotEmpty();
  }

  @Test
  void aWrongPieceIsNotTakenAndDisplacesNone() throws InterruptedException {
    String certificate = delegate(2, 0);
    assertThat(act("ben", APPROVE, certificate, REQUEST).missing()).isOne();
    String path = "/v1/delegation/act";
    ObjectNode call = Json.read("test", calls.get(0), ObjectNode.class);
    JsonNode asked = Json.read("test", post(path, Json.write(call)), JsonNode.class);
    Octets recipient = Json.read("test", Json.write(asked.at("/wanted/0/recipient")), Octets.class);

    call.putPOJO("key", SealedBox.seal(recipient, context(certificate), new byte[64]));

    assertThat(Json.read("test", post(path, Json.write(call)), Outcome.class).wanted()).hasSize(1);
    assertThat(act("cy", APPROVE, certificate, REQUEST).signers()).containsExactly("cy", "ben");
  }

  @Test
  void aWholeKeyOfVersion1IsSplitAtItsNextUse() throws InterruptedException, IOException {
    String certificate = delegate(2, 0);
    storeWhole(certificate);
    desk = started();
    SignedRequest other = Asking.request(2);
    assertThat(act("ben", APPROVE, certificate, REQUEST).missing()).isOne();
    assertThat(act("dee", APPROVE, certificate, other).missing()).isOne();
    assertThat(openAlone(certificate)).hasSize(3);

    assertThat(act("cy", APPROVE, certificate, REQUEST).signed()).isNotEmpty();

    assertThat(openAlone(certificate)).isEmpty();
    assertThat(act("cy", APPROVE, certificate, other).signers()).containsExactly("cy", "dee");
  }

  private void storeWhole(String certificate) throws IOException {
    byte[] kek = Octets.EMPTY.sha256().toByteArray();
    Octets context = context(certificate);
    Map<String, SealedBox> boxes = new TreeMap<>();
    for (String name : List.of("ben", "cy", "dee")) {
      byte[] spki = card(name).agreement().orElseThrow().publicKey().getEncoded();
      boxes.put(name, SealedBox.seal(Octets.of(spki), context, kek));
    }
    Path file = copyFile(certificate);
    ObjectNode stored = Json.read("test", Files.readAllBytes(file), ObjectNode.class).put("v", 1);
    stored.putPOJO(
        "key", Map.of("wrapped", card("ada").wrap(kek, context.toByteArray()), "boxes", boxes));
    Files.write(file, Json.write(stored));
  }

  @Test
  void oneDelegateOpensNoCopyOfTheFolder() throws InterruptedException, IOException {
    String certificate = delegate(2, 0);
    assertThat(openAlone(install(1, 0))).containsExactly("ben", "cy", "dee");
    assertThat(openAlone(certificate)).isEmpty();
    String stored = Files.readString(copyFile(certificate));

    assertThat(act("ben", APPROVE, certificate, REQUEST).missing()).isOne();
    assertThat(copyFile(certificate)).hasContent(stored);
    assertThat(act("cy", APPROVE, certificate, REQUEST).signed()).isNotEmpty();

    assertThat(Files.readString(copyFile(certificate))).isNotEqualTo(stored);
    assertThat(openAlone(certificate)).isEmpty();
  }

  /** Returns the delegates whose box has the key-encrypting key anywhere in it. */
  private List<String> openAlone(String certificate) throws IOException {
    JsonNode key = Json.read("test", Files.readAllBytes(copyFile(certificate)), JsonNode.class);
    Octets wrapped = Json.read("test", Json.write(key.at("/key/wrapped")), Octets.class);
    Octets context = context(certificate);
    List<String> able = new ArrayList<>();
    for (String name : List.of("ben", "cy", "dee")) {
      byte[] plain =
          Json.read("test", Json.write(key.at("/key/boxes/" + name)), SealedBox.class)
              .open(CardAgreement.of(card(name)).orElseThrow(), context)
              .orElseThrow();
      for (int at = 0; at + 32 <= plain.length; at++) {
        Optional<ClearKey> opened =
            ClearKey.unwrap(
                "ada", wrapped, Arrays.copyOfRange(plain, at, at + 32), context.toByteArray());
        opened.ifPresent(one -> able.add(name));
        opened.ifPresent(ClearKey::close);
      }
    }
    return able;
  }

  private Octets context(String certificate) {
    return new Enc()
        .text("countersign/delegated-key")
        .octets(ring.genesis())
        .text(NODE)
        .text(DelegationCertificate.read(certificate).id())
        .sha256();
  }

  private Path copyFile(String certificate) {
    return folder.resolve(DelegationCertificate.read(certificate).id() + ".copy");
  }

  @Test
  void aRecordedCallOpensNothing() throws InterruptedException {
    String certificate = delegate(1, 0);
    assertThat(act("ben", APPROVE, certificate, REQUEST).signed()).isNotEmpty();
    byte[] withKey = calls.get(calls.size() - 1);

    for (int replay = 0; replay < 2; replay++) {
      assertThat(Json.read("test", post("/v1/delegation/act", withKey), Outcome.class).signed())
          .isEmpty();
    }
    assertThat(log).containsOnlyOnce("delegation-used");
  }

  @Test
  void nothingIsSignedAfterTheEndAndTheCopyIsDestroyed() throws InterruptedException, IOException {
    String certificate = delegate(2, 0);
    assertThat(act("ben", APPROVE, certificate, REQUEST).missing()).isOne();
    assertThat(hasKey(certificate)).isTrue();

    now = UNTIL.plusSeconds(1);
    desk.sweep();

    assertThat(hasKey(certificate)).isFalse();
    refused("cy", APPROVE, certificate, REQUEST, "ended at");
  }

  @Test
  void onlyThePrincipalOrARecordRevokes() throws InterruptedException, IOException {
    String certificate = delegate(1, 0);
    String other = install(2, 0);
    DelegationCertificate terms = DelegationCertificate.read(certificate);
    Revocation own = Revocation.of(terms, now);
    Revocation foreign =
        new Revocation(1, own.ring(), "ben", own.certificate(), own.until(), own.issued());

    assertThatThrownBy(() -> client.revoke(foreign.sign(card("ben").serial(), card("ben")::sign)))
        .hasMessageContaining("only ada");
    client.revoke(own.sign(terms.card(), card("ada")::sign));
    take(
        RingChange.of(ring)
            .policy(p -> p.delegations(all -> all.revoke(DelegationCertificate.read(other).id()))));

    for (String revoked : List.of(certificate, other)) {
      refused("ben", APPROVE, revoked, REQUEST, "is revoked");
      assertThat(hasKey(revoked)).isFalse();
    }
    assertThatThrownBy(() -> install(1, 0)).hasMessageContaining("is revoked");
  }

  @Test
  void aRequestCountsOnceAndTheLastAnswerSurvivesACrash() throws InterruptedException, IOException {
    String certificate = delegate(1, 2);
    assertThat(act("ben", APPROVE, certificate, REQUEST).signed()).isNotEmpty();
    assertThat(act("cy", APPROVE, certificate, REQUEST).signed()).isNotEmpty();
    assertThat(act("cy", Dissent.REFUSE, certificate, Asking.request(4)).signed()).hasSize(1);
    desk = started();

    Outcome last = act("ben", APPROVE, certificate, Asking.request(2));
    desk = started();

    assertThat(last.signed()).isNotEmpty();
    assertThat(hasKey(certificate)).isFalse();
    assertThat(act("ben", APPROVE, certificate, Asking.request(2))).isEqualTo(last);
    refused("ben", APPROVE, certificate, Asking.request(3), "used up");
  }

  @Test
  void anOlderFileRevivesNoUseAndTheLoggedUseCanBeRepeated()
      throws InterruptedException, IOException {
    String certificate = delegate(1, 1);
    Path file = folder.resolve(DelegationCertificate.read(certificate).id() + ".copy");
    byte[] before = Files.readAllBytes(file);
    Outcome only = act("ben", APPROVE, certificate, REQUEST);

    Files.write(file, before);

    refused("ben", APPROVE, certificate, Asking.request(2), "used up");
    assertThat(act("ben", APPROVE, certificate, REQUEST)).isEqualTo(only);
    assertThat(hasKey(certificate)).isFalse();
  }

  @Test
  void anAcceptedRollbackEndsEveryEarlierSubstitution() {
    String counted = delegate(1, 5);
    String unlimited = install(1, 0);
    DelegationHistory earlier = new DelegationHistory();
    earlier.accept(LogRecord.of(now, LogEntry.of(Rollback.ACCEPTED, Map.of())));

    earlier.records(now).orElseThrow().forEach(history::accept);

    refused("ben", APPROVE, counted, REQUEST, "rollback");
    refused("ben", APPROVE, unlimited, REQUEST, "rollback");
  }

  @Test
  void theIdAloneRevokesAndAnOlderFileDoesNotUndoIt() throws InterruptedException, IOException {
    String certificate = delegate(1, 0);
    DelegationCertificate terms = DelegationCertificate.read(certificate);
    Path file = folder.resolve(terms.id() + ".copy");
    byte[] before = Files.readAllBytes(file);
    Revocation byId = new Revocation(1, terms.ring(), "ada", terms.id(), 1, now.getEpochSecond());
    assertThat(client.revoke(byId.sign(terms.card(), card("ada")::sign)))
        .containsExactly(certificate);

    Files.write(file, before);
    restartFromSnapshot();

    refused("ben", APPROVE, certificate, REQUEST, "is revoked");
    assertThat(hasKey(certificate)).isFalse();
  }

  @Test
  void anOlderFileRevivesNoWithdrawnStatement() throws InterruptedException, IOException {
    String certificate = delegate(2, 0);
    assertThat(act("ben", APPROVE, certificate, REQUEST).missing()).isOne();
    Path file =
        folder.resolve(
            DelegationCertificate.read(certificate).id() + "." + REQUEST.id().hex() + ".ballot");
    byte[] before = Files.readAllBytes(file);
    assertThat(act("ben", Dissent.WITHDRAW, certificate, REQUEST).signed()).isEmpty();

    Files.write(file, before);
    restartFromSnapshot();

    refused("ben", APPROVE, certificate, REQUEST, "later statement");
    assertThat(act("cy", APPROVE, certificate, REQUEST).missing()).isOne();
    now = now.plusSeconds(1);
    assertThat(act("ben", APPROVE, certificate, REQUEST).signed()).isNotEmpty();
  }

  @Test
  void theShortestLifetimeOfTheSignersApplies() throws InterruptedException {
    String certificate = delegate(2, 0);
    validFor = 60;
    assertThat(act("ben", APPROVE, certificate, REQUEST).missing()).isOne();
    validFor = 3600;

    assertThat(verified(act("cy", APPROVE, certificate, REQUEST)).approval().expires())
        .isEqualTo(now.getEpochSecond() + 60);
  }

  private void restartFromSnapshot() {
    Stream<LogRecord> snapshot = history.records(now).orElseThrow();
    history = new DelegationHistory();
    snapshot.forEach(history::accept);
    desk = started();
  }

  @Test
  void aUseThatCannotBeLoggedIsNeitherAnsweredNorCounted() throws InterruptedException {
    String certificate = delegate(1, 1);
    unloggable = "delegation-used";
    refused("ben", APPROVE, certificate, REQUEST, "held:halted");
    unloggable = "";

    assertThat(act("ben", APPROVE, certificate, Asking.request(2)).signed()).isNotEmpty();
  }

  @Test
  void refusesStrangersOtherKeysWrongDocumentsAndALockedKey() {
    String certificate = delegate(1, 0);
    Asking.Draft admin = new Asking.Draft();
    admin.key = RingRecord.SWA;

    refused("eve", APPROVE, certificate, REQUEST, "not a delegate");
    refused("ben", APPROVE, certificate, admin.sign(), "does not cover key swa");
    refused(
        "ben",
        APPROVE,
        certificate,
        new Asking.Draft().content(new byte[Asking.DOCUMENT.length]).sign(),
        "request:digest");
    usable = false;
    refused("ben", APPROVE, certificate, REQUEST, "is locked");
    assertThat(log).containsExactly("delegation-installed");
  }

  @Test
  void aWaitingStatementLapsesWhenWithdrawnOrItsSignerIsRevoked() throws InterruptedException {
    String certificate = delegate(2, 0);
    assertThat(act("ben", APPROVE, certificate, REQUEST).missing()).isOne();
    byte[] approving = calls.get(0);
    assertThat(act("ben", Dissent.WITHDRAW, certificate, REQUEST).signed()).isEmpty();

    assertThatThrownBy(() -> post("/v1/delegation/act", approving))
        .hasMessageContaining("delegation:replay");
    assertThat(act("cy", APPROVE, certificate, REQUEST).missing()).isOne();
    take(RingChange.of(ring).revoke("cy"));
    assertThat(act("dee", APPROVE, certificate, REQUEST).others()).containsExactly("ben");
    refused("cy", APPROVE, certificate, REQUEST, "cy is revoked");
  }

  @Test
  void refusingTakesTheSameNumberAndIsFinal() throws InterruptedException {
    String certificate = delegate(2, 0);
    assertThat(act("ben", Dissent.REFUSE, certificate, REQUEST).missing()).isOne();
    now = now.plusSeconds(1);
    refused("ben", APPROVE, certificate, REQUEST, "final");

    String text = act("cy", Dissent.REFUSE, certificate, REQUEST).signed().get(0);

    assertThat(SignedDissent.verified(text, REQUEST, ring, now).acting().orElseThrow().names())
        .containsExactly("cy", "ben");
  }

  @Test
  void aDelegateWhoHasApprovedInPersonIsPassedOver() throws InterruptedException {
    String certificate = delegate(2, 0);
    assertThat(act("ben", APPROVE, certificate, REQUEST).missing()).isOne();
    Map<String, List<String>> chains = new TreeMap<>();
    new OwnHand(ring, card("ben"), () -> now)
        .approveAll(
            REQUEST.id(),
            REQUEST.jws().text(),
            Octets.of(Asking.DOCUMENT),
            Map.of(),
            Duration.ofHours(1))
        .forEach(own -> chains.put(own.approval().device(), List.of(own.jws().text())));

    assertThatThrownBy(() -> act("ben", APPROVE, certificate, REQUEST, chains))
        .hasMessageContaining("ben already counts");
    assertThat(act("cy", APPROVE, certificate, REQUEST, chains).others()).containsExactly("dee");
    assertThat(act("dee", APPROVE, certificate, REQUEST, chains).signers())
        .containsExactly("dee", "cy");
  }

  @Test
  void aRoleFollowsTheRecordsHolders() throws InterruptedException {
    enrolPeople(false);
    List<String> first = List.of("ben");
    assertThat(client.role("desk", first, "127.0.0.1:7443", "")).isEmpty();
    Optional<String> made = client.role("desk", first, "127.0.0.1:7443", "code");
    assertThat(client.role("desk", first, "127.0.0.1:7443", "")).isEqualTo(made);
    setHolders(enrol(RingChange.of(ring), made.orElseThrow()), "ben");
    assertThat(verified(act("ben", APPROVE, "", REQUEST)).acting().orElseThrow().text())
        .isEqualTo("ben as desk");

    setHolders(RingChange.of(ring), "cy");

    refused("ben", APPROVE, "", REQUEST, "does not hold");
    refused("cy", APPROVE, "", REQUEST, "share-role");
    assertThat(client.share(card("ben"), "desk")).containsExactly("cy");
    assertThat(verified(act("cy", APPROVE, "", REQUEST)).names()).contains("cy");
    assertThatThrownBy(() -> client.share(card("ben"), "desk"))
        .hasMessageContaining("delegation:share");
    assertThatThrownBy(() -> client.role("desk", first, "127.0.0.1:7443", "code"))
        .hasMessageContaining("is taken");
  }

  @Test
  void theWebPageAndATerminalActTogetherUnderASubstitution()
      throws InterruptedException, IOException {
    String certificate = delegate(2, 0);
    String id = REQUEST.id().hex();
    try (PageScript page = page("ada", certificate)) {
      assertThat(page.run(card("ben"), "act", APPROVE, "ada", id).get("missing").asInt()).isOne();
      assertThat(submitted).isEmpty();
      assertThat(act("cy", APPROVE, certificate, REQUEST).signers()).containsExactly("cy", "ben");
      page.run(card("dee"), "act", APPROVE, "ada", id);
      assertThat(firstSubmitted().names()).contains("ada", "dee");

      byte[] payload = firstSubmitted().jws().payload().toByteArray();
      JsonNode via = Json.read("test", payload, JsonNode.class).get("via");
      Via half = new Via(certificate, List.of(via.at("/statements/0").asText()));
      Via doubled = new Via(certificate, Collections.nCopies(2, half.statements().get(0)));
      String text = REQUEST.jws().text();
      SignedRequest other = Asking.request(2);
      ClearKey eve = card("eve");
      assertThat(page.run(eve, "via", via, "ada", APPROVE, id, text)).hasSize(2);
      for (List<Object> wrong :
          List.<List<Object>>of(
              List.of(half, "ada", APPROVE, id, text),
              List.of(doubled, "ada", APPROVE, id, text),
              List.of(via, "eve", APPROVE, id, text),
              List.of(via, "ada", "refuse", id, text),
              List.of(via, "ada", APPROVE, other.id().hex(), other.jws().text()))) {
        assertThatThrownBy(() -> page.run(eve, "via", wrong.toArray()))
            .hasMessageStartingWith("delegation:");
      }
      assertThatThrownBy(() -> page.run(eve, "act", APPROVE, "ada", id))
          .hasMessageContaining("not a delegate of ada");
    }
  }

  @Test
  void theWebPageActsAsARoleAndAnswersARehearsal() throws InterruptedException, IOException {
    enrolPeople(false);
    String role = client.role("desk", List.of("ben"), "127.0.0.1:7443", "code").orElseThrow();
    setHolders(enrol(RingChange.of(ring), role), "ben");
    CardProof proof = new CardProof(ring, "ben", REQUEST.id());
    try (PageScript page = page("desk", "")) {
      page.run(card("ben"), "act", APPROVE, "desk", REQUEST.id().hex());
      assertThat(firstSubmitted().acting().orElseThrow().text()).isEqualTo("ben as desk");
      assertThatThrownBy(() -> page.run(card("cy"), "act", APPROVE, "desk", REQUEST.id().hex()))
          .hasMessageContaining("does not hold");

      page.serve("/v1/inbox/rehearsal", body -> submit(body, ""));
      page.run(card("ben"), "rehearse", proof.question());
    }
    byte[] answer = submitted.get(1).getBytes(StandardCharsets.UTF_8);
    assertThat(proof.isProvedBy(Json.read("test", answer, Answer.class))).isTrue();
  }

  @Test
  void theWebPageGivesUsesAndRevokesAPlainDelegation() throws IOException {
    enrolPeople(false);
    try (PageScript page = page("ada", "")) {
      page.serve("/v1/inbox/delegations", body -> submit(body, ""));
      page.run(card("ada"), "delegate", "ben", UNTIL.getEpochSecond(), List.of(TestRing.MAIN));
      String certificate = submitted.remove(0);
      DelegationCertificate terms = DelegationCertificate.verified(certificate, ring);
      terms.requireAcceptable(ring, now);

      page.serve("/v1/inbox/delegations", body -> listing("ada", certificate));
      page.run(card("ben"), "act", APPROVE, "ada", REQUEST.id().hex());
      assertThat(firstSubmitted().acting().orElseThrow().text()).startsWith("ben for ada");

      page.serve("/v1/inbox/delegations/revocation", body -> submit(body, ""));
      Map<String, Object> listed =
          new HashMap<>(
              Map.of(
                  "certificate",
                  certificate,
                  "delegates",
                  List.of("cy"),
                  "keys",
                  terms.keys(),
                  "until",
                  terms.until()));
      assertThatThrownBy(() -> page.run(card("ada"), "revoke", listed))
          .hasMessageContaining("differs from what you signed");
      listed.put("delegates", List.of("ben"));
      page.run(card("ada"), "revoke", listed);
      assertThat(Revocation.verified(submitted.get(1), ring).revokes(terms)).isTrue();
    }
  }

  /** Starts the web page, with this delegation service and a coordinator that has one request. */
  private PageScript page(String principal, String certificate) throws IOException {
    SigningRequest request = REQUEST.request();
    ObjectNode view = Json.read("test", Json.write(request), ObjectNode.class);
    view.put("id", REQUEST.id().hex()).put("algorithm", request.alg()).put("state", "collecting");
    view.putObject("people").putArray("approved");
    Map<String, Object> shown = Map.of("view", view, "request", REQUEST.jws().text());
    String target = "/v1/inbox/" + REQUEST.id().hex() + "%s?for=" + principal;
    String act = "/v1/delegation/act";
    return new PageScript(ring, records)
        .serve("/v1/inbox/delegations", body -> listing(principal, certificate))
        .serve(target.formatted(""), body -> shown)
        .serve(target.formatted("/content"), body -> Octets.of(Asking.DOCUMENT))
        .serve(target.formatted("/approval"), body -> submit(body, shown))
        .serve("/api/desk/" + NODE + act, body -> Json.read(act, post(act, body), JsonNode.class));
  }

  /** The coordinator claims that everybody is a delegate. */
  private static Object listing(String principal, String certificate) {
    Map<String, Object> entry =
        Map.of(
            "principal",
            principal,
            "delegates",
            CARDS.keySet(),
            "state",
            "active",
            "certificate",
            certificate);
    return Map.of("delegations", List.of(entry));
  }

  private Object submit(byte[] evidence, Object answer) {
    submitted.add(new String(evidence, StandardCharsets.UTF_8));
    return answer;
  }

  private SignedApproval firstSubmitted() {
    return verified(Outcome.done(List.of(), List.of(submitted.get(0).split(" ")), List.of()));
  }

  private void take(RingChange change) {
    records.add(people.take(ring, change));
  }

  private void setHolders(RingChange change, String... holders) {
    take(
        change.policy(
            p -> p.delegations(all -> all.with(new Delegations.Role("desk", List.of(holders))))));
  }

  private RingChange enrol(RingChange change, String jws) {
    Enrolment card = Enrolment.verified(jws);
    long end = Instant.now().plus(Duration.ofDays(800)).getEpochSecond();
    for (Ring.Party device : ring.parties(Role.DEVICE)) {
      change.put(
          new RingRecord.AgentEntry(
              card.name(),
              device.name(),
              "",
              card.userKey(),
              end,
              false,
              List.of(RingRecord.SWA, TestRing.MAIN)));
    }
    return change.policy(p ->
        p.with(new AccessPolicy.Person(card.name(), "", "", jws))
            .delegations(all -> all.enrolled(card)));
  }

  private String delegate(int need, int count) {
    enrolPeople(true);
    return install(need, count);
  }

  private String install(int need, int count) {
    DelegationCertificate terms =
        new DelegationCertificate(
            1,
            ring.genesis().hex(),
            "ada",
            card("ada").serial(),
            DelegationCertificate.SUBSTITUTION,
            Stream.of("ben", "cy", "dee")
                .map(name -> DelegationCertificate.Delegate.of(ring, name))
                .toList(),
            need,
            Asking.NOW.getEpochSecond(),
            UNTIL.getEpochSecond(),
            List.of(),
            count,
            "00".repeat(16));
    return new String(desk.delegate(card("ada"), Json.write(terms)), StandardCharsets.US_ASCII);
  }

  private Outcome act(String person, String act, String certificate, SignedRequest request)
      throws InterruptedException {
    return act(person, act, certificate, request, Map.of());
  }

  private Outcome act(
      String person,
      String act,
      String certificate,
      SignedRequest request,
      Map<String, List<String>> chains)
      throws InterruptedException {
    String id = certificate.isEmpty() ? "" : DelegationCertificate.read(certificate).id();
    Statement said =
        Statement.of(person, act, id.isEmpty() ? "desk" : "ada", id, request, now)
            .withComment(comment);
    said = seen.map(said::withSeen).orElse(said);
    Matter matter =
        new Matter(
            request.jws().text(), Octets.of(Asking.DOCUMENT), chains, Map.of(), validFor, "why");
    return client.act(card(person), said.sign(card(person).serial(), card(person)::sign), matter);
  }

  private void refused(
      String person, String act, String certificate, SignedRequest request, String reason) {
    assertThatThrownBy(() -> act(person, act, certificate, request))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining(reason);
  }

  private SignedApproval verified(Outcome outcome) {
    return SignedApproval.verified(
        outcome.signed().get(0), REQUEST, ring, ring.party(Asking.DEVICE).orElseThrow(), now);
  }

  private boolean hasKey(String certificate) throws IOException {
    return !Files.readString(folder.resolve(DelegationCertificate.read(certificate).id() + ".copy"))
        .contains("\"wrapped\":\"\"");
  }

  private static ClearKey card(String name) {
    return Objects.requireNonNull(CARDS.get(name));
  }

  private byte[] post(String path, byte[] json) {
    calls.add(json);
    return Objects.requireNonNull(desk.routes().get(path)).apply(json);
  }

  private DelegationService started() {
    return new DelegationService(NODE, ring, folder, history, new TestHost(), () -> now);
  }

  private final class TestHost implements DelegationService.Host {
    @Override
    public void audit(LogEntry entry) {
      if (entry.kind().equals(unloggable)) {
        throw new EvidenceException("held:halted", "the disk is full");
      }
      log.add(entry.kind());
      history.accept(LogRecord.of(now, entry));
    }

    @Override
    public boolean isUsable(String serial) {
      return usable;
    }

    @Override
    public ClearKey generate(String name, String invitation) {
      return ClearKey.generate(name, 2048);
    }
  }
}
