package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.Rings;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.node.DeviceCondition;
import io.countersign.protocol.internal.node.KeptCard;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.LockState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pairs each mishap with each change that takes something away. The rule is not told the truth. */
class SurvivalGateIT {
  private static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");
  private final TestRing made = Rings.SMALL.copy();
  private final Ring ring = made.ring();
  private final TestPeople people = new TestPeople(made);

  /**
   * @param oldCopy true if a device runs without its share of the key main; otherwise the party is
   *     gone
   */
  private record Mishap(String party, boolean oldCopy) {
    static final Mishap NONE = new Mishap("", false);
  }

  private record Asked(SignedRequest signed, Octets document, Map<String, String> approvals) {}

  @ParameterizedTest
  @ValueSource(strings = {"shared", "locked", "sites"})
  void aRecordIsSignedExactlyIfEveryKeyOutlivesIt(String shape) {
    staff(shape);
    Set<Boolean> outcomes = new HashSet<>();
    removals()
        .forEach((command, change) -> {
          Configuration after = change.configuration(Instant.now());
          Asked asked = ask(change, "");
          for (Mishap mishap : mishaps()) {
            RequestBench bench =
                submit(asked, mishap, asked.approvals().keySet().toArray(String[]::new));
            boolean survives = signs(after, "swa", mishap) && signs(after, "main", mishap);
            assertThat(bench.attempts() > 0)
                .as("%s after %s: %s", command, mishap, missing(bench))
                .isEqualTo(survives);
            outcomes.add(survives);
          }
        });
    assertThat(outcomes).hasSize(2);
  }

  @Test
  void aNodeThatOnlyListsACardAsAskedInPersonDoesNotProveIt() {
    people.upgrade(ring);
    RequestBench bench = submit(ask(change().revoke("device-1"), ""), Mishap.NONE);
    List<Ring.Agent> cards = ring.agentsOf("device-3");
    String node = cards.get(0).node();
    List<String> asked = cards.stream().map(card -> card.name() + " ask").toList();
    bench.nodeHealth.put(
        node,
        new Health.Node(
            true,
            bench.now,
            bench.now,
            new AgentProtocol.AgentState(2, node, asked, ring.sequence(), 1)));
    bench.agree(1);
    bench.agree(2);

    assertThat(bench.attempts()).isZero();
    assertThat(missing(bench)).contains(cards.get(0).name(), "countersign inbox --card");

    cards.forEach(card -> bench.cards.called(card.name(), bench.now));
    bench.tick(Duration.ZERO);
    assertThat(bench.attempts()).isOne();
  }

  @Test
  void theLeaversApprovalProvesNothingAndTheRequestSaysWhoseDoes() {
    staff("shared");
    RequestBench bench = submit(ask(change().revoke("bo"), ""), Mishap.NONE, "ada", "bo");

    assertThat(missing(bench))
        .contains("proof is missing from cy;", "countersign inbox --card", "--lose-key swa");
    assertThat(bench.last.quorumView().awaited().wantedPeople()).containsOnlyKeys("cy");
    bench.cards.called("cy", bench.now.minusSeconds(5));
    bench.restart();
    assertThat(bench.attempts()).isZero();
    bench.cards.called("cy", bench.now);
    bench.tick(Duration.ZERO);
    assertThat(bench.attempts()).isOne();
  }

  @Test
  void aSecondAttemptNeedsProofAgain() {
    staff("shared");
    RequestBench bench = submit(ask(change().revoke("device-1"), ""), Mishap.NONE, "ada", "bo");
    String dead = bench.stored.signerNames().get(1);

    bench.down(dead);
    bench.tick(Duration.ofSeconds(1));

    assertThat(bench.attempts()).isOne();
    assertThat(missing(bench)).contains("proof is missing from " + dead);
  }

  @Test
  void onlyTheKeysThatTheRequestNamesGoWithoutProof() {
    staff("locked");
    RingChange change = change().revoke("bo");

    assertThat(missing(submit(ask(change, "main"), Mishap.NONE, "ada", "bo")))
        .endsWith("--lose-key main,swa");
    assertThat(submit(ask(change, "main,swa"), Mishap.NONE, "ada", "bo").attempts()).isOne();
  }

  @Test
  void aLockThatWasReportedUnderAnEarlierRecordProvesNothing() {
    staff("locked");
    List<String> all = List.of("ada", "bo", "cy");
    Asked asked = ask(change().revoke("bo"), "");
    RequestBench bench = submit(asked, Mishap.NONE);
    DEVICES.forEach(device -> reportLock(bench, device, ring.sequence() - 1, all));
    all.forEach(name -> approve(bench, asked, name));
    assertThat(bench.attempts()).isZero();

    // The last record has replaced the card of cy.
    DEVICES.forEach(device -> reportLock(bench, device, ring.sequence(), List.of("ada", "bo")));
    bench.tick(Duration.ZERO);
    assertThat(missing(bench)).contains("key main would be lost");

    DEVICES.forEach(device -> reportLock(bench, device, ring.sequence(), all));
    bench.tick(Duration.ZERO);
    assertThat(bench.attempts()).isOne();
  }

  @Test
  void anOlderRingWaitsForNoProofAndAdmitsNoNewRequestVersion() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    Asked losing = ask(change().revoke("bo"), "swa");

    assertThat(submit(ask(change().revoke("bo"), ""), Mishap.NONE, "ada", "bo").attempts()).isOne();
    assertThatThrownBy(
            () -> ResolvedRequest.admitted(losing.signed(), Optional.of(losing.document()), ring))
        .hasMessageContaining("ring upgrade");
  }

  @Test
  void aHigherQuorumNeedsProofOfThatManyCards() {
    staff("shared");
    var three =
        new AccessPolicy.Key(
            "swa", Map.of("device-1", 3, "device-2", 3, "device-3", 3), false, false, false, false);
    Asked asked = ask(change().policy(policy -> policy.with(three)), "");

    assertThat(missing(submit(asked, Mishap.NONE, "ada", "bo"))).contains("missing from cy;");
    assertThat(submit(asked, Mishap.NONE, "ada", "bo", "cy").attempts()).isOne();
  }

  @Test
  void aHigherThresholdNeedsProofOfTheCardsAtThatManyDevices() {
    staff("sites");
    Asked asked =
        ask(
            change()
                .reshare("swa", 3, ReshareOrder.holders(ring.configuration(), ring.swa().record())),
            "");

    RequestBench bench =
        submit(asked, Mishap.NONE, "a-device-1", "b-device-1", "a-device-2", "b-device-2");

    assertThat(missing(bench)).contains("missing from a-device-3");
  }

  @Test
  void aLockOrOwnerConsentNeedsProofOfTheCardsThatThenMatter() {
    staff("shared");
    Map<String, Integer> all = Map.of("device-1", 3, "device-2", 3, "device-3", 3);
    people.take(
        ring,
        change()
            .policy(policy ->
                policy.with(new AccessPolicy.Key("main", all, false, false, false, false))));

    for (RingChange change :
        List.of(
            change().custody(custody -> custody.withUnlock("main", Custody.Storage.REQUEST)),
            change()
                .policy(policy ->
                    policy.with(new AccessPolicy.Key("main", all, false, false, false, true))))) {
      assertThat(missing(submit(ask(change, ""), Mishap.NONE, "ada", "bo")))
          .contains("key main could be lost", "missing from cy;");
    }
  }

  @Test
  void aCardThatIsDestroyedAfterItsApprovalNoLongerCounts() {
    people.take(
        ring,
        new TestDelegation(people, ring)
            .addHeld(people.handOver(ring, "bo", "cy"), "ada", "agents-1", DEVICES));
    people.upgrade(ring);
    Asked asked = ask(change().revoke("cy"), "");
    RequestBench bench = submit(asked, Mishap.NONE, "ada");
    String gone = "ada " + KeptCard.GONE.report(ring.agent("ada").orElseThrow().serial());
    bench.nodeHealth.put(
        "agents-1",
        new Health.Node(
            true,
            bench.now,
            bench.now,
            new AgentProtocol.AgentState(2, "agents-1", List.of(gone), ring.sequence(), 1)));

    approve(bench, asked, "bo");

    assertThat(bench.attempts()).isZero();
    assertThat(missing(bench)).contains("the card of ada is destroyed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"device-1", "device-2"})
  void aShareThatIsOnlyInMemoryProvesNothingAndTheLeaversHindersNothing(String device) {
    staff("shared");
    Asked asked = ask(change().revoke("device-1"), "");
    RequestBench bench = submit(asked, Mishap.NONE, "ada");
    report(bench, device, List.of("swa/add", "main/add"), DeviceCondition.SHARE_NOT_STORED);

    approve(bench, asked, "bo");

    assertThat(bench.attempts()).isEqualTo(device.equals("device-1") ? 1 : 0);
  }

  @Test
  void aRequesterGivesUpTheAdminKeyOnlyIfSomebodyElseIsShownToPropose() {
    people.upgrade(ring);
    RingChange withoutRight =
        change()
            .policy(policy ->
                policy.with(new AccessPolicy.Requester(TestRing.REQUESTER, "", List.of("main"))));

    for (RingChange change : List.of(change().revoke(TestRing.REQUESTER), withoutRight)) {
      RequestBench bench = byMachines(ask(change, ""));
      assertThat(bench.attempts()).isZero();
      assertThat(missing(bench)).contains("a requester that remains", "--lose-key swa");
      assertThat(byMachines(ask(change, "swa")).attempts()).isOne();
    }
    assertThat(byMachines(ask(change().revoke(TestRing.VISITOR), "")).attempts()).isOne();
  }

  @Test
  void anAdministratorsApprovalShowsThatTheirCardCanPropose() {
    staff("shared");
    Asked asked = ask(change().revoke(TestRing.REQUESTER), "");

    assertThat(submit(asked, Mishap.NONE, "ada", "bo").attempts()).isOne();
  }

  private RequestBench byMachines(Asked asked) {
    RequestBench bench = submit(asked, Mishap.NONE);
    bench.agree(1);
    bench.agree(2);
    return bench;
  }

  private void staff(String shape) {
    RingChange change =
        shape.equals("sites") ? people.handOver(ring) : people.handOver(ring, "ada", "bo", "cy");
    if (shape.equals("sites")) {
      DEVICES.forEach(device ->
          List.of("a-", "b-", "c-")
              .forEach(one -> people.add(change, one + device, List.of(device))));
    }
    people.take(ring, change);
    if (!shape.equals("shared")) {
      people.take(
          ring, change().custody(custody -> custody.withUnlock("main", Custody.Storage.REQUEST)));
    }
    people.upgrade(ring);
  }

  private List<Mishap> mishaps() {
    List<Mishap> all = new ArrayList<>();
    for (Ring.Party party : ring.parties()) {
      all.add(new Mishap(party.name(), false));
      if (party.role() == Role.DEVICE) {
        all.add(new Mishap(party.name(), true));
      }
    }
    names().forEach(name -> all.add(new Mishap(name, false)));
    return all;
  }

  /** The parties of one kind are alike, so each command is run on the first. */
  private Map<String, RingChange> removals() {
    String person = names().get(0);
    List<String> served = ring.registrations(person).stream().map(Ring.Agent::device).toList();
    Map<String, RingChange> all = new TreeMap<>();
    all.put("member revoke PERSON", change().revoke(person));
    all.put("member revoke DEVICE", change().revoke("device-1"));
    all.put("member revoke NODE", change().revoke("agents-1"));
    all.put("member replace-card", new TestPeople(made).add(change(), person, served));
    all.put(
        "member add --revoke", new TestPeople(made).add(change().revoke(person), "dee", served));
    RingChange rights = change();
    ring.record().agents().stream()
        .filter(one -> one.name().equals(person))
        .forEach(one -> rights.put(one.entitled("swa", false)));
    all.put("member rights", rights);
    RingChange removal = change();
    ring.keys()
        .forEach(key ->
            removal.reshare(
                key.name(),
                2,
                ReshareOrder.holders(ring.configuration(), key.record()).subList(1, 3)));
    all.put("device remove --revoke-now", removal.retire("device-1"));
    return all;
  }

  /** The truth: two devices in force have the share and two cards that can use it. */
  private boolean signs(Configuration after, String key, Mishap mishap) {
    Predicate<RingRecord.AgentEntry> works =
        card -> {
          boolean old =
              ring.record().agents().stream().anyMatch(one -> one.userKey().equals(card.userKey()));
          return old ? !card.name().equals(mishap.party()) : !ring.policy().custody().isLocked(key);
        };
    return after.record().parties().stream()
            .filter(party -> !party.revoked())
            .map(RingRecord.PartyEntry::name)
            .filter(
                device -> !device.equals(mishap.party()) || (mishap.oldCopy() && key.equals("swa")))
            .filter(device ->
                after.record().agents().stream()
                        .filter(card ->
                            !card.revoked()
                                && card.device().equals(device)
                                && card.keys().contains(key))
                        .filter(works)
                        .count()
                    >= 2)
            .count()
        >= 2;
  }

  private Asked ask(RingChange change, String loseKeys) {
    byte[] document = TestPeople.draft(ring, change).octets();
    var requester = made.identity(TestRing.REQUESTER);
    SignedRequest signed =
        SignedRequest.sign(
            made.adminRequest(document, Instant.now()).request().withLoseKeys(loseKeys),
            requester.publicKey().serial(),
            requester::sign);
    Map<String, String> approvals = new TreeMap<>();
    for (String name : names()) {
      approvals.put(
          name,
          ring.registrations(name).stream()
              .map(at -> people.approve(ring, name, at.device(), signed, "").jws().text())
              .collect(Collectors.joining(" ")));
    }
    return new Asked(signed, Octets.of(document), approvals);
  }

  /** The mishap comes after the command, and before the approvals. */
  private RequestBench submit(Asked asked, Mishap mishap, String... approvers) {
    RequestBench bench = new RequestBench(made);
    if (ring.policy().custody().isLocked("main")) {
      DEVICES.forEach(device ->
          reportLock(bench, device, ring.sequence(), Keepers.of(ring, "main", device).names()));
    }
    bench.feed(
        new RequestInput.Submitted(asked.signed(), Optional.of(asked.document()), List.of()));
    suffer(bench, mishap);
    for (String name : approvers) {
      if (!name.equals(mishap.party())) {
        approve(bench, asked, name);
      }
    }
    return bench;
  }

  private static void reportLock(
      RequestBench bench, String device, long record, List<String> cards) {
    var lock = new LockState("main", LockState.LOCKED, 2, cards, Octets.EMPTY, "", "");
    bench.reportLocks(device, record, List.of(lock));
  }

  private void approve(RequestBench bench, Asked asked, String name) {
    Decisions.Outcome outcome =
        new Decisions(ring, bench.stored, bench.last.quorumView(), bench.now)
            .of(asked.signed().id(), name, Approval.TYPE, asked.approvals().getOrDefault(name, ""));
    assertThat(outcome.refused()).isEmpty();
    bench.feed(new RequestInput.Decided(outcome.events()));
  }

  private void suffer(RequestBench bench, Mishap mishap) {
    String party = mishap.party();
    if (mishap.oldCopy()) {
      report(bench, party, List.of("swa/add"), DeviceCondition.SHARE_MISSING);
    } else if (DEVICES.contains(party)) {
      bench.down(party);
    } else if (bench.agents.names().contains(party)) {
      bench.agentsGone(party);
    }
  }

  private void report(
      RequestBench bench, String device, List<String> shares, DeviceCondition condition) {
    var state =
        new DeviceProtocol.DeviceState(
            1,
            device,
            shares,
            "java",
            false,
            ring.sequence(),
            ring.hash(),
            7,
            ring.hash(),
            0,
            64,
            1,
            -1,
            List.of(),
            List.of(condition.alarm()));
    bench.deviceHealth.put(device, new Health.Device(true, false, bench.now, bench.now, state));
  }

  private String missing(RequestBench bench) {
    return new RequestViews(ring)
        .of(bench.stored, bench.progress, bench.last.quorumView())
        .missing();
  }

  private List<String> names() {
    return ring.policy().people().stream().map(AccessPolicy.Person::name).toList();
  }

  private RingChange change() {
    return RingChange.of(ring);
  }
}
