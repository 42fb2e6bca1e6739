package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.PeopleRingFixture.DEVICES;
import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.evidence.SignedRequest.CLOCK_SKEW_SECONDS;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.Variants.assertRefused;
import static io.countersign.protocol.testing.Variants.assertTakes;
import static io.countersign.protocol.testing.Variants.with;
import static io.countersign.protocol.thresholdrsa.SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.AccessPolicy.LocalClass;
import io.countersign.protocol.evidence.AccessPolicy.Machine;
import io.countersign.protocol.evidence.internal.change.LocalChange;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Each reason for which an approval or a veto does not count, in a ring of people and machines. */
class QuorumChecksTest {
  private static final TestRing MADE = PeopleRingFixture.MADE;
  private static final String DEVICE = "device-1";
  private static final String RULED = "agent-1-1";
  private static final String UNRULED = "agent-1-2";
  private static final String GRANTING = "agent-1-3";
  private static final TestPeople PEOPLE = new TestPeople(MADE);
  private static final Ring RING = MADE.freshRing();

  static {
    RingChange change = RingChange.of(RING);
    PEOPLE.add(change, "ada", DEVICES);
    PEOPLE.add(change, "bo", DEVICES);
    MachineRule jars =
        new MachineRule(
            List.of(TestRing.VISITOR, TestRing.REQUESTER),
            List.of(MAIN),
            List.of("document", "grant"),
            List.of("*.jar"),
            0);
    MachineRule grants = PeopleRingFixture.rule(List.of(MAIN), List.of("grant"), 0);
    change.policy(p -> p.with(new Machine(GRANTING, List.of(grants), "")));
    change.policy(p ->
        p.with(new Machine(RULED, List.of(jars), ""))
            .with(new AccessPolicy.Requester(TestRing.VISITOR, "", List.of(SWA)))
            .with(new AccessPolicy.Key(MAIN, Map.of(), false, true, false, false))
            .withClasses(List.of(new LocalClass("staff", DEVICE, 2, List.of(MAIN)))));
    PEOPLE.take(RING, change);
  }

  private static final Instant NOW = Instant.ofEpochSecond(RING.record().issued());
  private static final SignedRequest SIGNED =
      MADE.request(new byte[] {1}, RSASSA_PKCS1_V1_5_SHA256, "any", NOW);
  private static final SigningRequest TEXT = SIGNED.request();
  private static final SigningRequest JAR = with(TEXT, "name", "a.jar");
  private static final SigningRequest GRANT = with(TEXT, "purpose", Grant.PURPOSE);
  private static final SigningRequest RECORD = with(with(TEXT, "key", SWA), "purpose", "admin");
  private static final SigningRequest LOCAL =
      with(RECORD, "name", LocalChange.requestName(2, "staff"));
  private static final SignedApproval OF_ADA = PEOPLE.approve(RING, "ada", DEVICE, SIGNED, "");
  private static final Dissent REFUSAL =
      new Dissent(
          1,
          SIGNED.id().hex(),
          DEVICE,
          TEXT.digest(),
          "ada",
          Dissent.REFUSE,
          "no",
          NOW.getEpochSecond());

  private static List<String> entitled(Quorum quorum) {
    return quorum.entitled().stream().map(Ring.Agent::name).toList();
  }

  private static List<String> entitled(SigningRequest request) {
    return entitled(Quorum.of(RING, request, DEVICE));
  }

  private static boolean countsFor(SigningRequest mandate, SigningRequest use) {
    return entitled(Quorum.ofUse(RING, mandate, List.of(use), DEVICE)).contains(RULED);
  }

  private static String serial(String agent) {
    return RING.agent(agent).orElseThrow().serial();
  }

  private static SignedApproval verified(SignedApproval approval, Ring ring, Instant now) {
    return SignedApproval.verified(
        approval.jws().text(), SIGNED, ring, ring.party(DEVICE).orElseThrow(), now);
  }

  private static SignedDissent signed(Dissent dissent) {
    return SignedDissent.sign(dissent, Via.NONE, serial("ada"), PEOPLE.signer("ada"));
  }

  @Test
  void aMachineWithRulesCountsOnlyWhereOneAllowsIt() {
    assertThat(entitled(JAR)).containsExactly(RULED, UNRULED, "ada", "bo");
    assertThat(entitled(TEXT)).containsExactly(UNRULED, "ada", "bo");
  }

  @Test
  void aMachineWithoutRulesApprovesAGrantOnlyInARingWithoutPeople() {
    assertThat(entitled(GRANT)).containsExactly(RULED, GRANTING, "ada", "bo");
    assertThat(Quorum.of(MADE.ring(), GRANT, DEVICE).entitled()).hasSize(3);
  }

  @Test
  void aMachineCountsForARequesterWithoutTheRightOnlyIfARuleNamesIt() {
    assertThat(entitled(with(GRANT, "requester", TestRing.VISITOR)))
        .containsExactly(RULED, "ada", "bo");
    assertThat(RequesterRights.allow(RING.policy(), with(TEXT, "requester", TestRing.VISITOR)))
        .isFalse();
  }

  @Test
  void aMachinesRuleAlsoLimitsEachUseOfAMandate() {
    SigningRequest batch = with(TEXT, "purpose", Batch.PURPOSE);
    for (SigningRequest mandate : List.of(batch, GRANT)) {
      assertThat(countsFor(mandate, JAR)).isTrue();
      assertThat(countsFor(mandate, TEXT)).isFalse();
      assertThat(countsFor(mandate, with(JAR, "purpose", "cms"))).isFalse();
    }
    assertThat(entitled(Quorum.ofUse(RING, GRANT, List.of(TEXT), DEVICE))).contains(GRANTING);
    assertThat(entitled(Quorum.ofUse(RING, batch, List.of(TEXT), DEVICE))).doesNotContain(GRANTING);
    SignedRequest grant = new TestMandates(MADE, NOW).grant(1).parent();
    List<String> approval =
        List.of(TestEvidence.approval(MADE, grant, RING.agent(RULED).orElseThrow(), NOW));
    assertThat(
            Quorum.ofUse(RING, grant.request(), List.of(JAR), DEVICE)
                .counting(approval, grant, NOW, reason -> {}))
        .hasSize(1);
    assertThat(
            Quorum.ofUse(RING, grant.request(), List.of(TEXT), DEVICE)
                .counting(approval, grant, NOW, reason -> {}))
        .isEmpty();
  }

  @Test
  void onlyThePeopleOfTheClassesDeviceDecideALocalChange() {
    Quorum asked = Quorum.of(RING, LOCAL, "device-2");
    assertThat(entitled(asked)).containsExactly("ada", "bo");
    assertThat(asked.isEntitled(RING.agent("ada", "device-2").orElseThrow())).isFalse();
    assertThat(Quorum.of(RING, with(LOCAL, "key", MAIN), DEVICE).local()).isFalse();

    Ring later = MADE.freshRing();
    MADE.take(later, RingChange.of(later).revoke(DEVICE));
    assertThatThrownBy(() ->
            with(asked, "ring", later).requireEntitled(RING.agent("ada", DEVICE).orElseThrow()))
        .hasMessageContaining("is revoked");
  }

  @Test
  void onlyAnAdministratorAsksAKeyOfOthersForConsent() {
    AccessPolicy none =
        AccessPolicy.NONE.with(new AccessPolicy.Requester(TestRing.REQUESTER, "", List.of()));
    assertThat(RequesterRights.allow(none, with(RECORD, "key", MAIN))).isFalse();
  }

  @Test
  void anAgentCountsOnlyForItsKeys() {
    assertThatThrownBy(() ->
            Quorum.of(RING, with(TEXT, "key", "other"), DEVICE)
                .requireEntitled(RING.agent(UNRULED).orElseThrow()))
        .hasMessageStartingWith("approval:key");
  }

  @Test
  void onlyACoordinatorsAutomaticRecordTakesNoApprovals() {
    SigningRequest automatic =
        with(
            with(RECORD, "name", AutomaticRecord.requestName(RING)),
            "requester",
            TestRing.COORDINATOR);
    assertThat(Quorum.of(RING, automatic, DEVICE).need()).isZero();
    assertThat(entitled(automatic)).isEmpty();
    SignedRequest asked = new TestResharing(MADE).request(RING, new byte[1], NOW);
    assertThat(SignedRequest.verified(asked.jws().text(), RING)).isEqualTo(asked);
    assertThat(Quorum.of(MADE.ring(), automatic, DEVICE).need()).isEqualTo(2);
    assertThat(
            List.of(
                with(automatic, "key", MAIN),
                with(automatic, "purpose", "document"),
                with(automatic, "name", "other"),
                with(automatic, "requester", TestRing.REQUESTER)))
        .allMatch(other -> Quorum.of(RING, other, DEVICE).need() == 2);
  }

  @Test
  void aPlainDelegateCannotAnswerAnUnlockRequest() {
    Acting bo =
        new Via(new TestDelegation(PEOPLE, RING).plain("ada", "bo", NOW), List.of())
            .acting("ada")
            .orElseThrow();
    Quorum.of(RING, TEXT, DEVICE).requireEntitled(bo);
    Quorum.of(RING, LOCAL, DEVICE).requireEntitled(with(bo, "certificate", Optional.empty()));
    assertThatThrownBy(() ->
            Quorum.of(RING, with(TEXT, "purpose", Purposes.UNLOCK), DEVICE).requireEntitled(bo))
        .hasMessageStartingWith("delegation:locked");
  }

  @Test
  void anApprovalOfVersion2StatesItsKindInARingOfVersion3() {
    Approval approval = with(OF_ADA.approval(), "agent", UNRULED);
    Function<AgentKind, SignedApproval> as =
        kind -> SignedApproval.sign(approval, kind, "", serial(UNRULED), MADE.cardSigner(UNRULED));
    verified(as.apply(AgentKind.MACHINE), RING, NOW);
    assertThatThrownBy(() -> verified(as.apply(AgentKind.PERSON), RING, NOW))
        .hasMessageStartingWith("approval:kind");
    assertThatThrownBy(() -> verified(as.apply(AgentKind.MACHINE), MADE.ring(), NOW))
        .hasMessageStartingWith("approval:version");
  }

  @Test
  void anApprovalAndARefusalCountInTheirFirstAndLastSecond() {
    long end = RING.agent("ada").orElseThrow().notAfter();
    SignedApproval longest =
        SignedApproval.sign(
            with(OF_ADA.approval(), "expires", end), serial("ada"), PEOPLE.signer("ada"));
    String refusal = signed(REFUSAL).jws().text();
    for (Instant at : List.of(NOW.minusSeconds(CLOCK_SKEW_SECONDS), Instant.ofEpochSecond(end))) {
      assertThat(verified(longest, RING, at)).isEqualTo(longest);
      assertThat(SignedDissent.verified(refusal, SIGNED, RING, at).dissent()).isEqualTo(REFUSAL);
    }
    String other = signed(with(REFUSAL, "digest", "ab".repeat(32))).jws().text();
    assertThatThrownBy(() -> SignedDissent.verified(other, SIGNED, RING, NOW))
        .hasMessageStartingWith("dissent:request");
  }

  @Test
  void aVetoIsTheRefusalOfAnEntitledPersonWhereTheKeyOrAGrantAllowsIt() {
    SignedDissent veto = signed(REFUSAL);
    veto.requireVeto(TEXT, RING);
    veto.requireVeto(with(GRANT, "key", SWA), RING);
    assertThatThrownBy(() -> veto.requireVeto(RECORD, RING)).hasMessageContaining("allows no veto");
    assertThatThrownBy(() -> veto.requireVeto(with(GRANT, "key", "other"), RING))
        .hasMessageContaining("may not approve");
    assertThatThrownBy(() -> signed(with(REFUSAL, "act", Dissent.WITHDRAW)).requireVeto(TEXT, RING))
        .hasMessageContaining("withdrawal");
    assertThatThrownBy(() -> signed(with(REFUSAL, "agent", UNRULED)).requireVeto(TEXT, RING))
        .hasMessageContaining("is a machine");
  }

  @Test
  void aRefusalHasItsForm() {
    assertThat(signed(REFUSAL).jws().payload().toByteArray()).isEqualTo(Json.write(REFUSAL));
    assertRefused(REFUSAL, "v", "version", 2);
    assertRefused(REFUSAL, "act", "refuse or withdraw", "approve");
    assertRefused(REFUSAL, "reason", "reason", " ", "a\nb", "a".repeat(257));
    assertRefused(REFUSAL, "issued", "a time", 0L, SigningRequest.LAST_SECOND + 1);
    assertTakes(REFUSAL, "issued", SigningRequest.LAST_SECOND);
    assertTakes(with(REFUSAL, "act", Dissent.WITHDRAW), "reason", "", "a".repeat(256));
  }

  @Test
  void aRevokedRequesterAsksForNothing() {
    Ring later = MADE.freshRing();
    SIGNED.requireRequesterIn(later);
    MADE.take(later, RingChange.of(later).revoke(TestRing.REQUESTER));
    assertThatThrownBy(() -> SIGNED.requireRequesterIn(later))
        .hasMessageStartingWith("request:revoked");
  }
}
