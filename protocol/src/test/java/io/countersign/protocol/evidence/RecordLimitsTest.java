package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.PeopleRingFixture.DEVICES;
import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.Variants.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Custody.Copy;
import io.countersign.protocol.evidence.Custody.Custodian;
import io.countersign.protocol.evidence.Custody.Holder;
import io.countersign.protocol.evidence.Custody.Reshare;
import io.countersign.protocol.evidence.Custody.Storage;
import io.countersign.protocol.evidence.Delegations.Held;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The limits of custody, held keys and builds in a record, on successors that nobody signs. */
class RecordLimitsTest {
  private static final List<String> TEAM = List.of("ada", "bo", "cy");
  private static final Ring RING = PeopleRingFixture.MADE.freshRing();

  static {
    TestPeople people = new TestPeople(PeopleRingFixture.MADE);
    people.take(
        RING,
        new TestDelegation(people, RING)
            .addRole(people.handOver(RING, "ada", "bo", "cy"), "desk", DEVICES, "bo"));
  }

  private static final RingView START = RING.view();
  private static final List<Holder> HOLDERS =
      DEVICES.stream().map(device -> new Holder(device, 2, TEAM)).toList();
  private static final Reshare ORDER = new Reshare(MAIN, 1, 2, HOLDERS);
  private static final List<Custodian> CUSTODIANS =
      IntStream.range(0, 33)
          .mapToObj(i -> new Custodian("keeper-" + i, PeopleRingFixture.freshKey()))
          .toList();
  private static final Copy BACKUP =
      new Copy(
          "b1",
          "device-1",
          Copy.BACKUP,
          2,
          CUSTODIANS.subList(0, 2),
          KeyEpochs.keyIds(RING, "device-1"));

  private static RingView next(RingView before, RingRecord entries, AccessPolicy policy) {
    RingRecord record =
        with(
            with(entries, "sequence", before.record.sequence() + 1), "previous", before.hash.hex());
    return before.next(
        new Configuration(record, policy), before.hash.sha256(), AccessPolicy.RECORD_VERSION);
  }

  private static RingView next(RingView before, AccessPolicy policy) {
    return next(before, before.record, policy);
  }

  private static AccessPolicy custody(String list, Object... entries) {
    return START.policy.with(with(Custody.NONE, list, List.of(entries)));
  }

  private static AccessPolicy delegations(String list, Object... entries) {
    return START.policy.delegations(all -> with(all, list, List.of(entries)));
  }

  private static RingRecord revoking(String party) {
    return with(
        START.record,
        "parties",
        Rings.change(
            START.record.parties(),
            one -> one.name().equals(party),
            RingRecord.PartyEntry::revokedNow));
  }

  private static void refused(String reason, AccessPolicy policy) {
    refused(reason, START.record, policy);
  }

  private static void refused(String reason, RingRecord entries, AccessPolicy policy) {
    assertThatThrownBy(() -> next(START, entries, policy)).hasMessageContaining(reason);
  }

  private static AccessPolicy firstQuorum(int quorum) {
    return custody(
        "reshares",
        with(ORDER, "devices", List.of(with(HOLDERS.get(0), "quorum", quorum), HOLDERS.get(1))));
  }

  @Test
  void anOrderIsForThisRecordAndKeepsItsLimits() {
    next(START, firstQuorum(2));
    refused("must be 2 to 32", firstQuorum(1));
    refused("without its quorum", firstQuorum(32));
    refused("must be 2 to 32", firstQuorum(33));
    refused("drafted for record 0", custody("reshares", with(ORDER, "ordered", 0L)));
    int most = Threshold.DEVICES_MAX;
    refused(
        "twice",
        custody("reshares", with(ORDER, "devices", Collections.nCopies(most, HOLDERS.get(0)))));
    refused(
        "at most " + most,
        custody("reshares", with(ORDER, "devices", Collections.nCopies(most + 1, HOLDERS.get(0)))));
  }

  @Test
  void aDeletedKeyIsNotResharedAndOnlyAnUnrevokedDeviceLeaves() {
    List<RingRecord.KeyEntry> keys = START.record.keys();
    refused(
        "is deleted",
        with(START.record, "keys", List.of(keys.get(0), keys.get(1).deletedNow())),
        custody("reshares", ORDER));
    refused("not an unrevoked device", custody("leaving", "agents-1"));
    refused("not an unrevoked device", revoking("device-3"), custody("leaving", "device-3"));
  }

  @Test
  void aCopyIsOfAnUnrevokedPartyAndHasAtMost32Custodians() {
    next(START, custody("copies", with(BACKUP, "custodians", CUSTODIANS.subList(0, 32))));
    next(START, custody("copies", with(with(BACKUP, "kind", Copy.STANDBY), "need", 1)));
    refused("at most 32 custodians", custody("copies", with(BACKUP, "custodians", CUSTODIANS)));
    refused("a backup or a standby", custody("copies", with(BACKUP, "kind", "other")));
    refused("not an unrevoked party", custody("copies", with(BACKUP, "party", "other")));
    refused("not an unrevoked party", revoking("device-1"), custody("copies", BACKUP));
    refused(
        "card of the approver",
        custody(
            "copies",
            with(
                BACKUP,
                "custodians",
                List.of(CUSTODIANS.get(0), with(CUSTODIANS.get(1), "name", "agent-1-1")))));
  }

  @Test
  void aRestorationIsNeverRewritten() {
    RingView copied = next(START, custody("copies", BACKUP));
    Function<String, AccessPolicy> restored =
        id ->
            copied.policy.with(
                copied.policy.custody().with(new Custody.Restore(id, "device-1", "b1")));
    RingView first = next(copied, restored.apply("r1"));
    assertThatThrownBy(() -> next(first, restored.apply("r2")))
        .hasMessageContaining("earlier restoration");
  }

  @Test
  void aScheduleKeepsItsLimitsAndAnOriginIsOfANewDevice() {
    for (long every : List.of(Storage.MIN_REFRESH_SECONDS, Storage.MAX_REFRESH_SECONDS)) {
      next(START, custody("keys", new Storage(MAIN, Storage.FILE, every)));
    }
    refused("has no key 'other'", custody("keys", new Storage("other", Storage.ARMING, 0)));
    for (String party : List.of("device-1", "other")) {
      refused("only a new device", custody("origins", new Custody.Origin(party, List.of())));
    }
  }

  @Test
  void aHeldKeyIsAPersonsAtOneToEightNodesThatServeIt() {
    List<String> nine = IntStream.rangeClosed(1, 9).mapToObj(i -> "agents-" + i).toList();
    refused(
        "not a person or role", delegations("held", new Held("agent-1-1", List.of("agents-1"))));
    refused("1 to 8 nodes", delegations("held", new Held("desk", List.of())));
    refused("1 to 8 nodes", delegations("held", new Held("desk", nine)));
    refused("no held-key service", delegations("held", new Held("desk", nine.subList(0, 8))));
    refused("twice", delegations("held", new Held("desk", List.of("agents-1", "agents-1"))));
    refused(
        "cannot use a web console",
        delegations("served", new Delegations.Served("agent-1-1", "agents-1")));
    refused("HOST:PORT", delegations("services", new Delegations.Service("agents-1", "nowhere")));
    refused("lower-case hex", delegations("revoked", "00"));
  }

  @Test
  void aRoleHasAtMost32Holders() {
    refused(
        "twice", delegations("roles", new Delegations.Role("desk", Collections.nCopies(32, "bo"))));
    refused(
        "1 to 32 holders",
        delegations("roles", new Delegations.Role("desk", Collections.nCopies(33, "bo"))));
  }

  @Test
  void aRecordNamesAtMostFourBuildsEachWithItsTarball() {
    List<Software.Build> five =
        IntStream.range(0, 5)
            .mapToObj(
                i -> new Software.Build(String.valueOf(i).repeat(64), "1.0", "c".repeat(64), 1))
            .toList();
    Software.Build one = five.get(0);
    next(START, START.policy.with(new Software(five.subList(0, 4))));
    refused("more than 4 builds", START.policy.with(new Software(five)));
    for (Software.Build partial : List.of(with(one, "size", 0L), with(one, "tarball", "cc"))) {
      refused(
          "size of its tarball", START.policy.with(new Software(List.of(five.get(1), partial))));
    }
  }

  @Test
  void anAddressHasAHostOfAtMost253CharactersAndAPort() {
    assertThat(List.of("host:65535", "a".repeat(253) + ":65535"))
        .allMatch(ProposalRules::isAddress);
    assertThat(List.of("host", "host:65536", "a".repeat(254) + ":65535"))
        .noneMatch(ProposalRules::isAddress);
  }

  @Test
  void aClassWidensAKeyByANewKeyAnotherDeviceOrASmallerQuorum() {
    AccessPolicy.LocalClass staff =
        new AccessPolicy.LocalClass("staff", "device-1", 3, List.of(MAIN));
    RingView before = next(START, START.policy.withClasses(List.of(staff)));
    assertThat(widened(before, MAIN, staff)).isEmpty();
    assertThat(widened(before, SWA, with(staff, "quorum", 2))).isEmpty();
    assertThat(widened(before, MAIN, with(staff, "quorum", 2))).hasSize(1);
    assertThat(widened(before, MAIN, with(staff, "device", "device-2"))).hasSize(1);
    assertThat(widened(before, SWA, with(staff, "keys", List.of(SWA)))).hasSize(1);
  }

  private static List<String> widened(
      RingView before, String key, AccessPolicy.LocalClass changed) {
    Configuration after =
        new Configuration(before.record, before.policy.withClasses(List.of(changed)));
    return Widening.of(before, after, after.key(key).orElseThrow());
  }
}
