package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Custody.Copy;
import io.countersign.protocol.evidence.Custody.Custodian;
import io.countersign.protocol.evidence.Custody.Restore;
import io.countersign.protocol.evidence.Custody.Storage;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.manufacturer.ManufacturerChain;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the rules for unlock modes, schedules, copies and restorations. */
class CustodyRulesTest extends PeopleRingFixture {
  private RingChange storage(String key, String unlock, long every) {
    return change().custody(custody -> custody.with(new Storage(key, unlock, every)));
  }

  private RingChange copy(int need, List<String> keyIds, Custodian... custodians) {
    Copy copy = new Copy("b1", "device-1", Copy.BACKUP, need, List.of(custodians), keyIds);
    return change().custody(custody -> custody.with(copy));
  }

  @Test
  void aLockedKeyNeedsAgreementKeysButNeverBlocksARevocation() {
    refused("whose cards have an agreement key", storage(MAIN, Storage.ARMING, 0));
    handOver();
    refused("must be file, arming or request", storage(MAIN, "open", 0));
    take(storage(MAIN, Storage.REQUEST, 0));
    take(people.add(change(), "dee", DEVICES).put(rights("cy", "device-1", List.of(SWA))));
    take(change().revoke("ada"));
    take(change().revoke("dee"));

    assertThat(ring.policy().custody().isLocked(MAIN)).isTrue();
  }

  @Test
  void anAdminKeyUnlockedByRequestExcludesSchedulesAndClasses() {
    handOver();
    refused("1 minute to 3650 days", storage(MAIN, Storage.FILE, 59));
    refused("1 minute to 3650 days", storage(MAIN, Storage.FILE, Long.MAX_VALUE));
    take(storage(SWA, Storage.REQUEST, 0));

    refused("nobody would unlock it", storage(MAIN, Storage.FILE, 3600));
    refused(
        "a local class cannot work",
        policy(p ->
            p.withClasses(
                List.of(new AccessPolicy.LocalClass("staff", "device-1", 2, List.of(MAIN))))));
  }

  @Test
  void aBackupNeedsTwoDistinctCustodiansUnderTheirOwnNames() {
    handOver();
    List<String> held = KeyEpochs.keyIds(ring, "device-1");
    String card =
        Enrolment.verified(ring.policy().person("ada").orElseThrow().enrolment()).agreementKey();
    Custodian kim = new Custodian("kim", freshKey());
    Custodian ada = new Custodian("ada", card);

    refused("at least 2 custodians", copy(1, held, kim, ada));
    refused("no more than it has", copy(3, held, kim, ada));
    refused("the same card", copy(2, held, kim, new Custodian("lee", kim.agreement())));
    refused(
        "card of the approver of that name", copy(2, held, kim, new Custodian("ada", freshKey())));
    refused("lee has the key of ada", copy(2, held, kim, new Custodian("lee", card)));
    refused("does not name the shares", copy(2, List.of(), kim, ada));
    take(copy(2, held, kim, ada));
    refused("changes the copy b1", copy(2, held, ada, kim));
  }

  @Test
  void aRestorationNamesACopyOfItsPartyAndStays() {
    take(change().custody(c -> c.with(backup("b1", "device-1"))));
    refused(
        "no copy 'b1' of device-2",
        change().custody(c -> c.with(new Restore("r1", "device-2", "b1"))));
    take(change().custody(c -> c.with(new Restore("r1", "device-1", "b1"))));
    take(change().custody(c -> c.withoutCopy("b1")));

    refused(
        "no copy 'b1' of device-1",
        change().custody(c -> c.with(new Restore("r2", "device-1", "b1"))));
    refused("removes an earlier restoration", change().custody(c -> Custody.NONE));
  }

  @Test
  void noStandbyCardHoldsAThresholdOfSharesUnderAnyName() {
    String card = freshKey();
    take(standby("s1", "device-1", "spare", card));
    take(standby("s2", "device-1", "spare", card));

    refused("alone could sign", standby("s3", "device-2", "spare", card));
    refused("standby of device-1, device-2", standby("s3", "device-2", "other", card));
    take(standby("s3", "device-2", "spare", freshKey()));
  }

  @Test
  void aStoredRecordMayHaveSuchAStandby() {
    String card = freshKey();
    take(standby("s1", "device-1", "spare", card));
    Configuration apart = standby("s2", "device-2", "spare", freshKey()).configuration(now);
    Custody shared = apart.policy().custody().with(copy("s2", "device-2", "spare", card));

    ring.take(
        ring.next(
            signed(new Configuration(apart.record(), apart.policy().with(shared)), Map.of())));

    take(standby("s3", "device-3", "third", freshKey()));
    assertThat(ring.policy().custody().copies()).hasSize(3);
  }

  @Test
  void aHotStandbyServesOneDeviceAndTakesOverOnce() {
    String spare = people.enrol("spare");
    Custody.Copy hot = CopyEntries.hot(ring, "device-1", spare);
    refused("only a device", hot(TestRing.COORDINATOR, spare));
    take(hot("device-1", spare));
    assertThat(ring.formatVersion()).isEqualTo(4);

    refused("would serve both", hot("device-2", spare));
    refused(
        "would serve both", standby("s", "device-2", "alias", hot.custodians().get(0).agreement()));
    refused("has a hot standby already", hot("device-1", people.enrol("other")));
    Custody.Restore first = new Custody.Restore("r1", "device-1", hot.id());
    refused("takes over once", change().custody(c -> c.with(first)));
    take(change().custody(c -> HotStandbys.withRestore(c, first)));
    refused(
        "lists no copy",
        change().custody(c -> c.with(new Custody.Restore("r2", "device-1", hot.id()))));
  }

  private RingChange hot(String device, String enrolment) {
    return change().custody(c -> c.with(CopyEntries.hot(ring, device, enrolment)));
  }

  private RingChange standby(String id, String device, String name, String card) {
    return change().custody(c -> c.with(copy(id, device, name, card)));
  }

  private Custody.Copy copy(String id, String device, String name, String card) {
    List<Custody.Custodian> one = List.of(new Custody.Custodian(name, card));
    return new Custody.Copy(
        id, device, Custody.Copy.STANDBY, 1, one, KeyEpochs.keyIds(ring, device));
  }

  @Test
  void theScheduleOfADeletedKeyRestrictsNothing() {
    handOver();
    take(storage(MAIN, Storage.FILE, 3600));
    refused("nobody would unlock it", storage(SWA, Storage.REQUEST, 0));

    take(storage(SWA, Storage.REQUEST, 0).deleteKey(MAIN));

    assertThat(ring.policy().custody().isLocked(SWA)).isTrue();
  }

  @Test
  void aCustodianIsNeitherARevokedApproverNorOneWithoutAnEnrolment() {
    List<String> held = KeyEpochs.keyIds(ring, "device-1");
    Custodian kim = new Custodian("kim", freshKey());
    refused("current, unrevoked card", copy(2, held, kim, new Custodian("agent-1-1", freshKey())));

    handOver();
    take(change().revoke("ada"));
    Custodian ada = new Custodian("ada", Octets.of(people.agreement("ada").spki()).hex());
    refused("current, unrevoked card", copy(2, held, kim, ada));
  }

  @Test
  void theCertificatesOfANewDeviceAreBoundedInNumberAndLength() {
    List<String> most = Collections.nCopies(ManufacturerChain.MAX_CHAIN, "00");
    List<String> longest = List.of("0".repeat(Enrolment.MAX_CHARS));
    for (List<String> chain : List.of(most, longest)) {
      assertThat(origin(chain).configuration(now).policy().custody().origins()).hasSize(1);
    }

    refused("and at most 4", origin(Collections.nCopies(most.size() + 1, "00")));
    refused("and at most 4", origin(List.of(longest.get(0) + "0")));
  }

  private RingChange origin(List<String> chain) {
    return change()
        .put(newParty("vault", Role.DEVICE, "h:1"))
        .custody(custody -> custody.with(new Custody.Origin("vault", chain)));
  }
}
