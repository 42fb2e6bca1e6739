package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.TestRing.REQUESTER;
import static io.countersign.protocol.testing.TestRing.VISITOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.AccessPolicy.LocalClass;
import io.countersign.protocol.evidence.AccessPolicy.Requester;
import io.countersign.protocol.evidence.internal.ConsentVotes;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.internal.record.ProposedRecord;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestConsents;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests that access to a key with its own owners widens only with that key's signature. */
class OwnerConsentTest extends PeopleRingFixture {
  private static final Map<String, Integer> THREE = Map.of("device-1", 3);

  private void own() {
    take(
        people
            .handOver(ring, "ada", "bo", "cy")
            .policy(p ->
                p.with(new AccessPolicy.Key(MAIN, THREE, false, true, true, true))
                    .with(new Requester(REQUESTER, "cy", BOTH))
                    .with(new Requester(VISITOR, "", List.of(SWA)))));
  }

  private List<String> reasons(RingChange change) {
    return OwnerConsent.needed(ring, change.configuration(now)).stream()
        .flatMap(consent -> consent.reasons().stream())
        .toList();
  }

  private void widens(String reason, RingChange change) {
    assertThat(reasons(change)).anyMatch(one -> one.contains(reason));
  }

  private static Map<String, Octets> consent(OwnerConsent consent, String signer) {
    return Map.of(
        MAIN, TestPurposes.sign(MADE.dealing(signer), consent.algorithm(), consent.unsigned()));
  }

  @Test
  void fromVersion6OnlyAPlainRefreshNeedsNoConsent() {
    own();
    widens("is reshared", change().refresh(MAIN));
    people.upgrade(ring, 6);

    assertThat(reasons(change().refresh(MAIN))).isEmpty();
    List<Custody.Holder> same =
        ReshareOrder.holders(ring.configuration(), ring.key(MAIN).orElseThrow().record());
    widens("is reshared", change().reshare(MAIN, 3, same));
    widens("is reshared", change().reshare(MAIN, 2, same.subList(0, 2)));
  }

  @Test
  void theDefaultIsFixedWhenAKeyEntersTheRing() {
    List<String> owners =
        List.of("agent-1-1", "agent-1-2", "agent-2-1", "agent-2-2", "agent-3-1", "agent-3-2");
    MADE.take(
        ring,
        FurtherKey.of(ring, "release", "document")
            .addedTo(MADE, ring, owners, MADE.identity(REQUESTER)));
    take(change().revoke("agent-1-3").revoke("agent-2-3").revoke("agent-3-3"));
    take(person(change(), "ada", "", DEVICES, List.of(SWA)));

    assertThat(ring.settings("release").ownerConsent()).isTrue();
    assertThat(ring.settings(MAIN).ownerConsent()).isFalse();
    widens("no longer needed", policy(p -> p.with(quorum("release", "device-1", 2))));
  }

  @Test
  void everyWideningCounts() {
    own();
    take(person(change(), "dee", "", DEVICES, List.of(SWA)));

    widens("lets eve approve", people.add(change(), "eve", DEVICES));
    widens("lets ada approve", person(change(), "ada", "", DEVICES, BOTH));
    widens("lets dee approve", change().put(rights("dee", "device-2", BOTH)));
    widens("lets visitor submit", policy(p -> p.with(new Requester(VISITOR, "", BOTH))));
    widens("lets operator submit", change().put(withIdentity(REQUESTER, freshKey())));
    widens("cy counts", policy(p -> p.with(new Requester(REQUESTER, "", BOTH))));
    widens(
        "2 approvals instead of 3",
        policy(p -> p.with(new AccessPolicy.Key(MAIN, Map.of(), false, true, true, true))));
    widens(
        "own requests",
        policy(p -> p.with(new AccessPolicy.Key(MAIN, THREE, true, true, true, true))));
    widens(
        "veto", policy(p -> p.with(new AccessPolicy.Key(MAIN, THREE, false, false, true, true))));
    widens(
        "chained",
        policy(p -> p.with(new AccessPolicy.Key(MAIN, THREE, false, true, false, true))));
    widens(
        "no longer needed",
        policy(p -> p.with(new AccessPolicy.Key(MAIN, THREE, false, true, true, false))));
    widens(
        "class staff",
        policy(p -> p.withClasses(List.of(new LocalClass("staff", "device-1", 2, List.of(MAIN))))));
    assertThat(reasons(change().revoke("ada"))).isEmpty();
    assertThat(reasons(change().extend("ada", now.plus(Duration.ofDays(900))))).isEmpty();
    assertThat(reasons(change().put(withIdentity(VISITOR, freshKey())))).isEmpty();
  }

  @Test
  void ordersWeakerUnlockingSchedulesAndCopiesCount() {
    own();
    take(change().custody(c -> c.with(new Custody.Storage(MAIN, "request", 0))));

    widens("is reshared", change().refresh(MAIN));
    widens(
        "arming instead of request",
        change().custody(c -> c.with(new Custody.Storage(MAIN, "arming", 0))));
    widens("schedule", change().custody(c -> c.with(new Custody.Storage(MAIN, "request", 60))));
    widens("backup of device-1", change().custody(c -> c.with(backup("b1", "device-1"))));
    assertThat(reasons(change().custody(c -> c.with(backup("b1", TestRing.COORDINATOR)))))
        .isEmpty();
    assertThat(reasons(change().refresh(SWA))).isEmpty();
  }

  @Test
  void theConsentToAnOrderCoversItsCommitAndNoOtherCardOrRight() {
    own();
    take(person(change(), "dee", "", DEVICES, List.of(SWA)));
    List<String> four = List.of("ada", "bo", "cy", "dee");
    takeWithConsent(
        change()
            .reshare(MAIN, 2, DEVICES.stream().map(d -> new Custody.Holder(d, 3, four)).toList()));

    widens("lets dee approve", person(change(), "dee", "", DEVICES, List.of(SWA)));
    widens("lets dee approve", change().cancelReshare(MAIN).put(rights("dee", "device-2", BOTH)));
    new TestResharing(MADE).commit(ring, MAIN);
    assertThat(ring.agentsOf("device-2", MAIN)).extracting(Ring.Agent::name).isEqualTo(four);
  }

  @Test
  void aPlainRefreshWithARestorationNeedsNoConsent() {
    own();
    takeWithConsent(change().custody(c -> c.with(backup("b1", "device-1"))));
    Custody.Restore restore = new Custody.Restore("r1", "device-1", "b1");
    List<Custody.Holder> holders =
        ReshareOrder.holders(ring.configuration(), ring.key(MAIN).orElseThrow().record());

    assertThat(reasons(change().custody(c -> c.with(restore)).refresh(MAIN))).isEmpty();
    widens(
        "any 2 of device-1, device-2",
        change().custody(c -> c.with(restore)).reshare(MAIN, 2, holders.subList(0, 2)));

    take(change().custody(c -> c.with(backup("b2", TestRing.COORDINATOR))));
    Custody.Restore unrelated = new Custody.Restore("r2", TestRing.COORDINATOR, "b2");
    widens("is reshared", change().custody(c -> c.with(unrelated)).refresh(MAIN));
  }

  @Test
  void aRestorationDoesNotCoverAnotherThreshold() {
    own();
    takeWithConsent(change().custody(c -> c.with(backup("b1", "device-1"))));
    Custody.Restore restore = new Custody.Restore("r1", "device-1", "b1");

    widens("for any 3 of", change().custody(c -> c.with(restore)).reshare(MAIN, 3, holders()));
  }

  @Test
  void aPendingOrderNeedsNoSecondConsent() {
    own();
    takeWithConsent(change().refresh(MAIN));

    assertThat(reasons(change().revoke(VISITOR))).isEmpty();
  }

  @Test
  void anOrderLeavesAKeyWithOwnersAbleToConsent() {
    for (String name : List.of("agent-1-1", "agent-1-2")) {
      take(policy(p -> p.with(machine(name, rule(BOTH, List.of(), 5)))));
    }
    List<Custody.Holder> two = holders().subList(0, 2);
    assertThat(reasons(change().reshare(MAIN, 2, two))).isEmpty();

    take(policy(p -> p.with(new AccessPolicy.Key(MAIN, Map.of(), false, false, false, true))));
    refused("could never consent", change().reshare(MAIN, 2, two));
  }

  @Test
  void aFurtherMachineRuleCountsAndUnchangedRulesDoNot() {
    MachineRule visitor = new MachineRule(List.of(VISITOR), List.of(SWA), List.of(), List.of(), 0);
    MachineRule operator = new MachineRule(List.of(REQUESTER), BOTH, List.of(), List.of(), 0);
    take(
        policy(p ->
            p.with(machine("agent-1-1", visitor, operator))
                .with(new Requester(VISITOR, "", List.of(SWA)))));
    take(policy(p -> p.with(new AccessPolicy.Key(MAIN, Map.of(), false, false, false, true))));

    widens(
        "other rules",
        policy(p -> p.with(machine("agent-1-1", visitor, operator, rule(BOTH, List.of(), 5)))));
    // No rule names both the visitor and the key.
    assertThat(reasons(change().put(withIdentity(VISITOR, freshKey())))).isEmpty();
  }

  private List<Custody.Holder> holders() {
    return ReshareOrder.holders(ring.configuration(), ring.key(MAIN).orElseThrow().record());
  }

  private void takeWithConsent(RingChange change) {
    Configuration next = change.configuration(now);
    ring.take(ring.next(signed(next, consent(OwnerConsent.needed(ring, next).get(0), MAIN))));
  }

  @Test
  void otherMachineRulesCountUnlessTheLastAreDropped() {
    MachineRule limited = rule(BOTH, List.of(), 5);
    MachineRule open = new MachineRule(List.of(VISITOR), BOTH, List.of(), List.of(), 0);
    take(policy(p -> p.with(new AccessPolicy.Key(MAIN, Map.of(), false, false, false, true))));
    take(
        policy(p ->
            p.with(machine("agent-1-1", limited, open))
                .with(new Requester(VISITOR, "", List.of(SWA)))));

    widens("other rules", policy(p -> p.with(machine("agent-1-1", open))));
    widens("other rules", policy(p -> p.with(machine("agent-1-1", rule(BOTH, List.of(), 6)))));
    widens("lets visitor submit", change().put(withIdentity(VISITOR, freshKey())));
    assertThat(reasons(policy(p -> p.with(machine("agent-1-1", limited))))).isEmpty();
    RingChange mute = change();
    ring.record()
        .cards()
        .keySet()
        .forEach(name -> mute.policy(p -> p.with(machine(name, limited))));
    refused("could never consent", mute);
  }

  @Test
  void aMachinesFirstRulesCountIfTheyCouldGiveAConsent() {
    take(policy(p -> p.with(new AccessPolicy.Key(MAIN, Map.of(), false, false, false, true))));
    MachineRule consenting =
        new MachineRule(List.of(VISITOR), BOTH, List.of("admin"), List.of(), 0);

    widens("other rules", policy(p -> p.with(machine("agent-1-1", consenting))));
  }

  @Test
  void aMachineConsentsForARequesterWithoutTheKeyOnlyIfItsRuleNamesThem() {
    MachineRule anyone = new MachineRule(List.of(), BOTH, List.of("admin"), List.of(), 0);
    MachineRule named = new MachineRule(List.of(VISITOR), BOTH, List.of("admin"), List.of(), 0);
    take(
        policy(p ->
            p.with(machine("agent-1-1", anyone))
                .with(machine("agent-1-2", named))
                .with(new Requester(VISITOR, "", List.of(SWA)))));
    SigningRequest consent =
        new SigningRequest(
            1,
            MAIN,
            "admin",
            "RSASSA-PKCS1-v1_5-SHA256",
            "any",
            "00".repeat(32),
            1,
            "consent",
            "content",
            VISITOR,
            1,
            2,
            "00".repeat(16));

    assertThat(Quorum.of(ring, consent, "device-1").entitled())
        .extracting(Ring.Agent::name)
        .containsExactly("agent-1-2");
  }

  @Test
  void aRecordNeedsTheKeysSignatureOfExactlyItsChange() {
    own();
    Configuration next = people.add(change(), "dee", DEVICES).configuration(now);
    Configuration other = people.add(change(), "eve", DEVICES).configuration(now);
    Configuration harmless = change().revoke(VISITOR).configuration(now);
    OwnerConsent asked = OwnerConsent.needed(ring, next).get(0);
    Map<String, Octets> given = consent(asked, MAIN);

    for (String text :
        List.of(
            signed(next, Map.of()),
            signed(next, consent(asked, SWA)),
            signed(other, given),
            signed(harmless, given))) {
      assertThatThrownBy(() -> ring.next(text)).hasMessageContaining(OwnerConsent.CHECK);
    }
    ring.take(ring.next(signed(next, given)));
    assertThat(ring.agent("dee")).isPresent();
  }

  @Test
  void inVersion4TheDevicesMustHaveVotedForItAsAConsent() {
    own();
    Configuration next = people.add(change(), "dee", DEVICES).configuration(now);
    OwnerConsent asked = OwnerConsent.needed(ring, next).get(0);
    byte[] document = asked.unsigned().octets();
    Octets signature = Objects.requireNonNull(consent(asked, MAIN).get(MAIN));
    SignedRequest real = TestPurposes.request(MADE, MAIN, "admin", asked.title(), document, now);
    SignedRequest granted = TestPurposes.request(MADE, MAIN, "document", "notes", document, now);
    SignedRequest other = TestPurposes.request(MADE, MAIN, "admin", "x", new byte[1], now);
    ConsentVotes good = votes(real, 1, 2);
    ConsentVotes moved =
        new ConsentVotes(good.request(), 1, "parallel", good.row(), votes(granted, 1, 2).votes());
    List<ConsentVotes.Vote> one = good.votes().subList(0, 1);
    List<ConsentVotes.Vote> twice = List.of(one.get(0), one.get(0));

    for (Octets proof :
        List.of(
            signature,
            OwnerConsent.proof(signature, votes(granted, 1, 2)),
            OwnerConsent.proof(signature, votes(other, 1, 2)),
            OwnerConsent.proof(signature, moved),
            OwnerConsent.proof(
                signature, new ConsentVotes(good.request(), 1, "parallel", good.row(), one)),
            OwnerConsent.proof(
                signature, new ConsentVotes(good.request(), 1, "parallel", good.row(), twice)))) {
      assertThatThrownBy(() -> ring.next(inVersion4(next, Map.of(MAIN, proof))))
          .hasMessageContaining(OwnerConsent.CHECK);
    }
    ring.take(ring.next(inVersion4(next, Map.of(MAIN, OwnerConsent.proof(signature, good)))));
    assertThat(ring.agent("dee")).isPresent();
  }

  @Test
  void namingABuildNeedsConsentFromVersion4On() {
    own();
    Software.Build first = new Software.Build("ab".repeat(32), "1", "cd".repeat(32), 1);
    Software.Build second = new Software.Build("ef".repeat(32), "2", "01".repeat(32), 1);
    take(policy(p -> p.with(Software.of(first, List.of()))));
    RingChange update = policy(p -> p.with(Software.of(second, List.of(first))));

    widens("may run the build efef", update);
    assertThatThrownBy(() -> ring.next(inVersion4(update.configuration(now), Map.of())))
        .hasMessageContaining("has not consented");
    take(update);
    assertThat(reasons(policy(p -> p.with(Software.of(second, List.of()))))).isEmpty();
  }

  private String inVersion4(Configuration next, Map<String, Octets> consents) {
    return people.signed(RecordDraft.of(ring, next, consents, 4, 1 << 20).unsigned());
  }

  private ConsentVotes votes(SignedRequest request, Integer... devices) {
    return TestConsents.votes(MADE, ring, request, devices);
  }

  @Test
  void aConsentIsTheSameLaterAndEndsWithAnotherChange() {
    own();
    UnaryOperator<AccessPolicy> grant = p -> p.with(new Requester(VISITOR, "", BOTH));
    OwnerConsent asked = OwnerConsent.needed(ring, policy(grant).configuration(now)).get(0);
    assertThat(
            OwnerConsent.needed(ring, policy(grant).configuration(now.plusSeconds(99)))
                .get(0)
                .unsigned())
        .isEqualTo(asked.unsigned());
    take(change().extend("ada", now.plus(Duration.ofDays(900))));

    String replayed = signed(policy(grant).configuration(now), consent(asked, MAIN));
    assertThatThrownBy(() -> ring.next(replayed)).hasMessageContaining(OwnerConsent.CHECK);
    assertThatThrownBy(() -> OwnerConsent.read(asked.unsigned().octets(), ring))
        .hasMessageContaining("not this ring's current one");
  }

  @Test
  void aConsentLastsThroughThePartsOfItsChange() {
    own();
    Configuration next = people.add(change(), "dee", DEVICES).configuration(now);
    Map<String, Octets> given = consent(OwnerConsent.needed(ring, next).get(0), MAIN);
    int parts = RecordDraft.of(ring, next, given, 1, 4000).remaining() + 1;
    assertThat(parts).isGreaterThan(1);

    for (int number = 1; number <= parts; number++) {
      Jws.Unsigned record = RecordDraft.of(ring, next, given, 1, 4000).unsigned();
      AdminDocument.Part part = AdminDocument.part(record.octets(), ring).orElseThrow();
      assertThat(part.number()).isEqualTo(number);
      assertThat(part.isLast()).isEqualTo(number == parts);
      ring.take(ring.next(people.signed(record)));
    }
    assertThat(ring.agent("dee")).isPresent();
  }

  @Test
  void theKeySignsOnlyItsOwnCurrentConsentUnderItsTitle() {
    own();
    Configuration next = people.add(change(), "dee", DEVICES).configuration(now);
    OwnerConsent asked = OwnerConsent.needed(ring, next).get(0);
    byte[] document = asked.unsigned().octets();
    Ring.KeySet key = ring.key(MAIN).orElseThrow();
    SignedRequest good = TestPurposes.request(MADE, MAIN, "admin", asked.title(), document, now);
    SignedRequest misnamed = TestPurposes.request(MADE, MAIN, "admin", "notes", document, now);

    assertThat(OwnerConsent.read(document, ring).configuration().hasSameContent(next)).isTrue();
    assertThat(SigningRule.check(key, good, Octets.of(document))).isEmpty();
    assertThat(SigningRule.check(key, misnamed, Octets.of(document))).isPresent();
    assertThatThrownBy(() -> OwnerConsent.requireRequest(ring.swa(), good.request(), document))
        .hasMessageContaining("must be that of key swa");
    ProposedRecord.check(good.request(), Octets.of(document), ring, now, true);
    take(change().revoke(VISITOR));
    assertThatThrownBy(
            () -> ProposedRecord.check(good.request(), Octets.of(document), ring, now, true))
        .hasMessageContaining(OwnerConsent.CHECK);
  }

  @Test
  void aConsentHasTheKeysOwnNameHeaderAndAlgorithm() {
    own();
    OwnerConsent asked =
        OwnerConsent.needed(ring, change().refresh(MAIN).configuration(now)).get(0);
    byte[] document = asked.unsigned().octets();
    byte[] foreign = Rings.forKey(ring.swa(), OwnerConsent.TYPE, asked.unsigned());
    Ring.KeySet key = ring.key(MAIN).orElseThrow();
    SigningRequest good =
        TestPurposes.request(MADE, MAIN, "admin", asked.title(), document, now).request();
    SigningRequest pss = Rings.algorithm(good, SignatureAlgorithm.RSASSA_PSS_SHA384);

    assertThatThrownBy(() -> OwnerConsent.requireRequest(ring.swa(), good, foreign))
        .hasMessageContaining("must be that of key swa");
    assertThatThrownBy(() -> OwnerConsent.requireRequest(key, good, foreign))
        .hasMessageContaining("must be that of key main");
    assertThatThrownBy(() -> OwnerConsent.requireRequest(key, pss, document))
        .hasMessageContaining("must be that of key main");
  }
}
