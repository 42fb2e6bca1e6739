package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.COORDINATOR;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Custody.Holder;
import io.countersign.protocol.evidence.Custody.Storage;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts.Commit;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.internal.record.ProposedRecord;
import io.countersign.protocol.internal.record.RecordName;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.testing.RecordRequests;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests orders, and that a record without approvals does only what was ordered. */
class ResharingRulesTest extends PeopleRingFixture {
  private static final List<String> TEAM = List.of("ada", "bo", "cy");

  private final TestResharing resharing = new TestResharing(MADE);

  private static List<Holder> holders(String... devices) {
    return Stream.of(devices).map(device -> new Holder(device, 2, TEAM)).toList();
  }

  private RingChange withVault() {
    return join(change(), "vault");
  }

  private RingChange join(RingChange change, String device) {
    change.put(resharing.newDevice(device));
    for (String name : TEAM) {
      RingRecord.AgentEntry e = entry(name, "device-1");
      change.put(
          new RingRecord.AgentEntry(name, device, "", e.userKey(), e.notAfter(), false, List.of()));
    }
    return change;
  }

  private ReshareOrder order(String key) {
    return ReshareOrder.pending(ring, key, now).orElseThrow();
  }

  private void refusedCommit(String reason, Commit commit, Instant at) {
    assertThatThrownBy(() -> resharing.draft(ring, List.of(commit), List.of(), at))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void aCoordinatorCannotUseUpTheEpochNumbers() {
    TestRing made = TestRing.shared(2, 4, 2, 2);
    Ring four = made.freshRing();
    TestResharing runs = new TestResharing(made);
    new TestPeople(made).take(four, RingChange.of(four).refresh(MAIN));
    ReshareOrder first = ReshareOrder.pending(four, MAIN, now).orElseThrow();
    Run.requireEpoch(first, 4096);
    assertThatThrownBy(() -> Run.requireEpoch(first, 4097)).hasMessageContaining("cannot follow");

    for (int i = 0; i <= ReshareOrder.PROMPT_CATCH_UPS; i++) {
      runs.commit(four, MAIN, "device-" + (3 + i % 2));
    }
    Instant since = KeyEpochs.since(four, four.key(MAIN).orElseThrow());
    Instant due = since.plus(ReshareOrder.CATCH_UP_PAUSE);
    List<Commit> next = List.of(runs.run(ReshareOrder.pending(four, MAIN, due).orElseThrow()));

    assertThatThrownBy(() -> runs.draft(four, next, List.of(), due.minusSeconds(1)))
        .hasMessageContaining("no resharing of key main is pending");
    runs.take(four, runs.draft(four, next, List.of(), due));
  }

  @Test
  void aRestoreVoidsEarlierAcknowledgements() {
    take(change().custody(c -> c.with(backup("b1", "device-1"))).refresh(MAIN));
    Commit earlier = resharing.run(order(MAIN));
    take(change().custody(c -> c.with(new Custody.Restore("r1", "device-1", "b1"))));

    refusedCommit("has not acknowledged", earlier, now);
    resharing.commit(ring, MAIN);
  }

  @Test
  void aDeviceIsReplacedInAllKeysAndThePublicKeysStay() {
    handOver();
    Ring.KeySet swa = ring.swa();
    Ring.KeySet main = ring.key(MAIN).orElseThrow();
    List<Holder> next = holders("device-2", "device-3", "vault");
    take(withVault().reshare(SWA, 2, next).reshare(MAIN, 3, next).leave("device-1"));
    assertThat(ring.agentsOf("vault", MAIN)).isEmpty();
    assertThat(ReshareOrder.pending(ring, now))
        .extracting(ReshareOrder::name)
        .containsExactly(MAIN, SWA);

    resharing.commit(ring, MAIN);
    assertThatThrownBy(() -> resharing.draft(ring, List.of(), List.of("device-1"), now))
        .isInstanceOf(EvidenceException.class);
    resharing.commit(ring, SWA);
    resharing.take(ring, resharing.draft(ring, List.of(), AutomaticDrafts.removable(ring), now));

    Ring.KeySet after = ring.key(MAIN).orElseThrow();
    assertThat(after.publicKey()).isEqualTo(main.publicKey());
    assertThat(after.record().threshold()).isEqualTo(3);
    assertThat(after.families()).containsOnlyKeys(Family.ADD);
    assertThat(after.record().algorithms()).containsKey("serial");
    assertThat(ring.swa().publicKey()).isEqualTo(swa.publicKey());
    assertThat(ring.retiredKeys()).isEmpty();
    assertThat(KeyEpochs.former(ring)).containsExactly(main, swa);
    assertThat(ring.agentsOf("vault", SWA)).extracting(Ring.Agent::name).isEqualTo(TEAM);
    assertThat(ring.parties().stream().filter(Ring.Party::revoked).map(Ring.Party::name))
        .containsExactly("device-1", "agents-1");
    assertThat(ring.policy().custody()).isEqualTo(Custody.NONE);
  }

  @Test
  void anOrderMustBeValidAsIfCommitted() {
    handOver();
    refused(
        "fewer devices than its threshold",
        change().reshare(MAIN, 3, holders("device-1", "device-2")));
    refused("at least 2", change().reshare(MAIN, 1, holders("device-1", "device-2")));
    refused("twice", change().reshare(MAIN, 2, holders("device-1", "device-1")));
    refused("no device 'operator'", change().reshare(MAIN, 2, holders("device-1", "operator")));
    refused("no key 'other'", change().reshare("other", 2, holders("device-1", "device-2")));
    refused(
        "is revoked",
        change().revoke("device-1").reshare(MAIN, 2, holders("device-1", "device-2")));
    refused(
        "not an approver of vault",
        change().put(resharing.newDevice("vault")).reshare(MAIN, 2, holders("device-1", "vault")));
    refused(
        "without its quorum",
        change()
            .reshare(
                SWA, 2, List.of(new Holder("device-1", 4, TEAM), new Holder("device-2", 2, TEAM))));
    refused(
        "would still hold key swa",
        change().reshare(MAIN, 2, holders("device-2", "device-3")).leave("device-1"));

    take(change().reshare(MAIN, 3, holders("device-1", "device-2", "device-3")));
    resharing.commit(ring, MAIN);
    refused(
        "resharing needs 3",
        change().revoke("device-1").reshare(MAIN, 2, holders("device-2", "device-3")));
  }

  @Test
  void exactlyAThresholdOfSourcesIsEnough() {
    handOver();
    take(change().revoke("device-1").reshare(MAIN, 2, holders("device-2", "device-3")));

    assertThat(order(MAIN).sources()).hasSize(2);
  }

  @Test
  void aDeviceLeavesWithoutAnOrderForKeysThatAreDeletedOrNotItsOwn() {
    handOver();
    take(withVault());
    take(change().leave("vault"));
    take(
        change()
            .deleteKey(MAIN)
            .reshare(SWA, 2, holders("device-2", "device-3"))
            .leave("device-1"));

    assertThat(ring.policy().custody().leaving()).containsExactly("vault", "device-1");
  }

  @Test
  void aKeyOnManyDevicesBecomesAPolynomial() {
    handOver();
    RingChange change = change();
    List<String> names = new ArrayList<>(DEVICES);
    for (char letter = 'a'; letter <= 'n'; letter++) {
      String device = "site-" + letter + letter;
      names.add(device);
      join(change, device);
    }
    take(change.reshare(MAIN, 3, holders(names.toArray(String[]::new))));

    assertThat(order(MAIN).family()).isEqualTo(Family.POLYZ);
    assertThat(order(MAIN).needed()).isEqualTo(10);
  }

  @Test
  void aLaterRecordCannotChangeWhatTheCommitOverwrites() {
    handOver();
    take(change().refresh(MAIN));

    refused("would undo this change", change().put(rights("ada", "device-1", List.of(SWA))));
    refused("would undo this change", people.add(change(), "dee", DEVICES));
    refused("would undo this change", policy(p -> p.with(quorum(MAIN, "device-1", 3))));
    for (RingChange ending : List.of(change().revoke("device-3"), change().deleteKey(MAIN))) {
      assertThat(ending.configuration(now).policy().custody()).isEqualTo(Custody.NONE);
    }
    take(change().revoke("ada"));
    resharing.commit(ring, MAIN);
    assertThat(ring.agent("ada").orElseThrow().revoked()).isTrue();
  }

  @Test
  void aLocalChangeTouchesNeitherCustodyNorAMemberWhoIsOrderedToGetMore() {
    handOver();
    List<String> at = List.of("device-1");
    take(
        person(change(), "dee", "staff", at, List.of(MAIN))
            .policy(p ->
                p.withClasses(
                    List.of(new AccessPolicy.LocalClass("staff", "device-1", 2, List.of(MAIN))))));
    assertThat(RecordName.of(ring, change().revoke("dee").configuration(now))).startsWith("local-");
    assertThat(RecordName.of(ring, change().revoke("dee").refresh(SWA).configuration(now)))
        .startsWith("record-");
    refused("change the class first", change().reshare(MAIN, 2, holders("device-2", "device-3")));

    take(
        change()
            .reshare(
                SWA,
                2,
                List.of(
                    new Holder("device-1", 2, List.of("ada", "dee")),
                    new Holder("device-2", 2, TEAM))));
    assertThat(
            RecordName.of(
                ring, person(change(), "dee", "staff", at, List.of(MAIN)).configuration(now)))
        .startsWith("record-");
  }

  @Test
  void aCommitNeedsEnoughAcknowledgementsOfThisOrder() {
    take(change().refresh(MAIN));
    Commit good = resharing.run(order(MAIN));
    Map<String, Octets> changed = new HashMap<>(good.acknowledgements());
    changed.remove("device-3");
    refusedCommit("2 devices acknowledged", new Commit(good.order(), good.shared(), changed), now);
    changed.put("device-3", changed.get("device-1"));
    refusedCommit(
        "device-3 has not acknowledged", new Commit(good.order(), good.shared(), changed), now);

    take(change().cancelReshare(MAIN));
    refusedCommit("no resharing of key main is pending", good, now);
    take(change().refresh(MAIN));
    refusedCommit("has not acknowledged", good, now);
  }

  @Test
  void aCommitWithAnyOtherChangeIsNoValidRecord() {
    take(change().refresh(MAIN));
    byte[] draft =
        resharing.draft(ring, List.of(resharing.run(order(MAIN))), List.of(), now).octets();
    Configuration good = AdminDocument.proposedConfiguration(draft, ring);
    Configuration more =
        new Configuration(good.record(), good.policy().with(quorum(SWA, "device-1", 3)));

    assertThatThrownBy(() -> ring.next(signed(more, Map.of())))
        .hasMessageContaining(AutomaticRecord.CHECK);
    Configuration revoking =
        new Configuration(
            good.record(), good.policy().delegations(all -> all.revoke("0".repeat(64))));
    assertThatThrownBy(() -> AutomaticRecord.check(ring, revoking))
        .hasMessageContaining("do nothing else");
    assertThat(
            AdminDocument.read(resharing.request(ring, draft, now).request(), draft, ring)
                .further())
        .isEmpty();
  }

  @Test
  void onlyACoordinatorAsksWithoutApprovalsAndOnlyForAnAutomaticRecord() {
    byte[] other = TestPeople.draft(ring, change().revoke("agent-1-1")).octets();
    String early = resharing.request(ring, other, now).jws().text();
    assertThatThrownBy(() -> SignedRequest.verified(early, ring))
        .hasMessageContaining("request:requester");

    take(change().refresh(MAIN));
    byte[] revocation = TestPeople.draft(ring, change().revoke("agent-1-1")).octets();
    SigningRequest declared =
        SignedRequest.verified(resharing.request(ring, revocation, now).jws().text(), ring)
            .request();
    SigningRequest imitated =
        RecordRequests.named(MADE, declared.name(), revocation, now).request();

    assertThat(declared.requester()).isEqualTo(COORDINATOR);
    assertThat(Quorum.of(ring, declared, "device-1").entitled()).isEmpty();
    assertThat(Quorum.of(ring, imitated, "device-1").need()).isEqualTo(2);
    assertThatThrownBy(() -> ProposedRecord.check(declared, Octets.of(revocation), ring, now, true))
        .hasMessageContaining(AutomaticRecord.CHECK);
  }

  @Test
  void aScheduleAllowsOneRefreshPerIntervalAndLeavesOutRevokedDevices() {
    take(change().revoke("device-1").custody(c -> c.with(new Storage(MAIN, Storage.FILE, 3600))));
    Instant due = ReshareOrder.nextRefresh(ring, ring.key(MAIN).orElseThrow()).orElseThrow();
    Commit commit = resharing.run(ReshareOrder.pending(ring, MAIN, due).orElseThrow());

    refusedCommit("no resharing of key main is pending", commit, due.minusSeconds(1));
    resharing.take(ring, resharing.draft(ring, List.of(commit), List.of(), due));

    assertThat(ring.key(MAIN).orElseThrow().record().quorums())
        .containsOnlyKeys("device-2", "device-3");
    assertThat(ReshareOrder.pending(ring, due.plusSeconds(3599))).isEmpty();
    assertThat(ReshareOrder.pending(ring, due.plusSeconds(3600))).hasSize(1);
  }

  @Test
  void aDeviceThatWasAwayCatchesUp() {
    handOver();
    take(withVault().reshare(MAIN, 2, holders("device-1", "device-2", "device-3", "vault")));
    resharing.commit(ring, MAIN, "device-1");

    assertThat(order(MAIN).reason()).isEqualTo(ReshareOrder.Reason.CATCH_UP);
    assertThat(order(MAIN).sources()).extracting(KeyRecord.Device::name).doesNotContain("device-1");
    refusedCommit("no device that missed", resharing.run(order(MAIN), "device-1"), now);
    resharing.commit(ring, MAIN);
    assertThat(ReshareOrder.pending(ring, now)).isEmpty();
    assertThat(ring.epoch()).isEqualTo(2);
  }
}
