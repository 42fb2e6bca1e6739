package io.countersign.sheets.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.survival.AcceptedLoss;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Change;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.documents.Reviewer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CostsTest {
  private final TestRing made = TestRing.shared(2, 3);
  private final Ring ring = made.freshRing();
  private final TestPeople people = new TestPeople(made);

  CostsTest() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
  }

  @Test
  void theLastSpareApproverAndDeviceAreNamed() {
    assertThat(texts(change().revoke("cy")))
        .singleElement()
        .asString()
        .contains("key main and the admin key swa without a spare approver");
    assertThat(headline(change().revoke("cy")))
        .isEqualTo("revoke cy; this leaves no spare approver");
    assertThat(texts(change().revoke("device-3")))
        .singleElement()
        .asString()
        .contains("without a spare device");
    assertThat(
            texts(
                people.add(
                    change().revoke("cy"), "dee", List.of("device-1", "device-2", "device-3"))))
        .isEmpty();
  }

  @Test
  void aKeyWithoutItsQuorumStopsAndIsLostIfItsOwnersMustConsent() {
    needAllThree(false);
    assertThat(headline(change().revoke("cy"))).startsWith("stop key main from signing; revoke cy");
    assertThat(losses(change().revoke("cy"))).noneMatch(Loss::losesKey);

    needAllThree(true);
    assertThat(losses(change().revoke("cy")).get(0).kind()).isEqualTo(Loss.Kind.KEY);
  }

  @Test
  void aKeyWithTooFewDevicesIsLost() {
    people.take(
        ring,
        change()
            .reshare(
                "main",
                3,
                ReshareOrder.holders(
                    ring.configuration(), ring.key("main").orElseThrow().record())));
    new TestResharing(made).commit(ring, "main");

    assertThat(losses(change().revoke("device-3")).get(0).kind()).isEqualTo(Loss.Kind.KEY);
    assertThat(headline(change().revoke("device-3")))
        .startsWith("lose key main for good; revoke device-3");
  }

  @Test
  void aDeletionIsSaidOnce() {
    assertThat(texts(change().deleteKey("main")))
        .singleElement()
        .asString()
        .contains("permanently", "certificates can never be revoked");
    assertThat(headline(change().deleteKey("main"))).isEqualTo("delete key main for good");
  }

  @Test
  void aDeletionNamesTheBackupsThatKeepShares() {
    people.take(ring, copy(Custody.Copy.BACKUP, "ada", "bo"));
    assertThat(texts(change().deleteKey("main")).get(0))
        .contains("those of 2 devices can still sign", "backups of device-1")
        .doesNotContain("lose the key");

    var hot = CopyEntries.hot(ring, "device-1", people.enrol("spare"));
    people.take(ring, change().custody(all -> all.with(hot)));
    assertThat(texts(change().deleteKey("main")).get(0)).contains("hot standbys lose the key");
  }

  @Test
  void aBackupIsOutdatedByARefreshAndByTheLossOfItsCustodians() {
    assertThat(headline(copy(Custody.Copy.BACKUP, "ada", "bo"))).isEqualTo("back up device-1");
    people.take(ring, copy(Custody.Copy.BACKUP, "ada", "bo"));

    assertThat(headline(change().refresh("main").refresh("swa")))
        .isEqualTo("refresh the shares of key main and the admin key swa; this needs new backups");
    assertThat(texts(change().revoke("bo")))
        .anyMatch(text -> text.contains("the backup of device-1"));
    assertThat(texts(change().revoke("cy"))).noneMatch(text -> text.contains("backup"));
  }

  @Test
  void aBackupIsOutdatedOnceTooFewCardsOfItsLockRemain() {
    people.take(
        ring, change().custody(custody -> custody.withUnlock("main", Custody.Storage.REQUEST)));
    people.take(ring, copy(Custody.Copy.STANDBY, "ada"));
    assertThat(texts(change().revoke("cy"))).noneMatch(text -> text.contains("standby"));

    people.take(
        ring,
        people.add(change().revoke("cy"), "dee", List.of("device-1", "device-2", "device-3")));

    assertThat(texts(change().revoke("bo")))
        .anyMatch(text -> text.contains("the standby of device-1"));
  }

  @Test
  void aTakeoverLeadsAndHidesNoOtherChange() {
    people.take(ring, copy(Custody.Copy.STANDBY, "ada"));
    Custody.Restore restore =
        new Custody.Restore("r1", "device-1", ring.policy().custody().copies().get(0).id());
    RingChange takeover =
        change().custody(custody -> custody.with(restore)).refresh("main").refresh("swa");

    assertThat(headline(takeover))
        .startsWith("let a standby take over as device-1; refresh the shares");
    assertThat(review(takeover).changes())
        .filteredOn(one -> one.kind().equals("resharing"))
        .singleElement()
        .extracting(Change::text)
        .isEqualTo("add resharing of key main and the admin key swa");
    assertThat(String.join("", review(takeover).lines())).doesNotContain("sign alone");
    assertThat(headline(people.add(takeover, "eve", List.of("device-1"))))
        .contains("add approver eve");
  }

  @Test
  void anAcceptedLossLeadsTheHeadlineWithOrWithoutTheContent() {
    byte[] bytes = TestPeople.draft(ring, change().revoke("cy")).octets();
    SigningRequest plain = made.adminRequest(bytes, Instant.now()).request();

    for (SigningRequest request :
        List.of(
            plain.withLoseKeys("main"),
            plain.withNote(AcceptedLoss.inNote("main", "Stolen")),
            plain.withLoseKeys("main").withNote(AcceptedLoss.inNote("other", "")))) {
      assertThat(Headline.of(request).sentence()).startsWith("accept losing key main for good; ");
      assertThat(
              Headline.of(request, Reviewer.review(ring, request, Octets.of(bytes), false))
                  .sentence())
          .startsWith("accept losing key main for good; revoke cy");
    }
  }

  @Test
  void inventedNamesCrowdNoAcceptedLossOut() {
    byte[] bytes = TestPeople.draft(ring, change().revoke("cy")).octets();
    SigningRequest request =
        made.adminRequest(bytes, Instant.now())
            .request()
            .withLoseKeys(("x".repeat(32) + ",").repeat(12) + "main,swa");
    Review review = Reviewer.review(ring, request, Octets.of(bytes), false);

    assertThat(Headline.of(request).sentence())
        .startsWith("accept losing the admin key swa and keys ")
        .contains("and 10 more for good; sign");
    assertThat(Headline.of(request, review).sentence())
        .startsWith("accept losing the admin key swa and key main for good; revoke cy");
    assertThat(review.warnings())
        .startsWith("This request accepts losing key main and the admin key swa for good.");
  }

  private void needAllThree(boolean ownerConsent) {
    Map<String, Integer> quorums = Map.of("device-1", 3, "device-2", 3, "device-3", 3);
    var settings = new AccessPolicy.Key("main", quorums, false, false, false, ownerConsent);
    people.take(ring, change().policy(policy -> policy.with(settings)));
  }

  private RingChange copy(String kind, String... names) {
    List<Custody.Custodian> custodians =
        Stream.of(names)
            .map(name ->
                new Custody.Custodian(
                    name,
                    Enrolment.verified(ring.policy().person(name).orElseThrow().enrolment())
                        .agreementKey()))
            .toList();
    Custody.Copy copy =
        CopyEntries.draft(
            ring, ring.party("device-1").orElseThrow(), kind, names.length, custodians);
    return change().custody(custody -> custody.with(copy));
  }

  private RingChange change() {
    return RingChange.of(ring);
  }

  private List<Loss> losses(RingChange change) {
    return Costs.of(ring, change.configuration(Instant.now()));
  }

  private List<String> texts(RingChange change) {
    return review(change).warnings();
  }

  private String headline(RingChange change) {
    return review(change).headline().orElseThrow().sentence();
  }

  private Review review(RingChange change) {
    byte[] bytes = TestPeople.draft(ring, change).octets();
    return Reviewer.review(
        ring, made.adminRequest(bytes, Instant.now()).request(), Octets.of(bytes), false);
  }
}
