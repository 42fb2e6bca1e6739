package io.countersign.device;

import static io.countersign.device.Refusals.assertRefuses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.device.internal.check.SessionHeaders;
import io.countersign.device.internal.check.ShareInventory;
import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.Refusal.Code;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Tests a device's checks when keys are added and deleted. */
class FurtherKeyCheckTest {
  private static final FurtherKey RELEASE = FurtherKey.of(Bench.RING, "release", "document");

  /** Nobody can pass off a self-made key as one of the ring's. */
  @Test
  void signsNoRecordWithAKeyOfWhichItHasNoShare() {
    Prepare prepare = prepareRecord();

    assertThatThrownBy(() -> ringRecord(false, prepare))
        .isInstanceOf(RefusalException.class)
        .hasMessageStartingWith("share:further");
    assertThat(ringRecord(true, prepare)).isEqualTo(1);
  }

  /** Parsing the record is expensive, and it may be forged. */
  @Test
  void readsNoRecordOfTheRingBeforePeopleAgreed() {
    CoreDevice device = new CoreDevice(1, DeviceLimits.DEFAULT, Bench.vault(1));

    assertRefuses(device, prepareRecord(), Code.NOT_AUTHORIZED, "quorum");
  }

  @Test
  void signsNothingWithADeletedKey() {
    Ring ring = Bench.TEST_RING.freshRing();
    SignedRequest request = Bench.request("any");
    Prepare prepare =
        Bench.prepare(request, Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 4), 1);
    assertThat(checks(ring, true).check(prepare, Optional.empty(), Bench.NOW).index()).isEqualTo(1);

    Bench.TEST_RING.take(ring, RingChange.of(ring).deleteKey(TestRing.MAIN));

    assertThatThrownBy(() -> checks(ring, true).check(prepare, Optional.empty(), Bench.NOW))
        .isInstanceOf(RefusalException.class)
        .hasMessageContaining("was deleted");
  }

  @Test
  void aSecondAdminKeyBindsItToNoRecord() {
    Ring ring = Bench.TEST_RING.freshRing();
    TestPurposes.addSecondAdminKey(Bench.TEST_RING, ring, "second");
    RingRecord next = RingChange.of(ring).revoke(TestRing.VISITOR).record(Bench.NOW);
    byte[] document = RingChange.unsigned(ring, next).octets();
    SignedRequest request =
        TestPurposes.request(Bench.TEST_RING, "second", "admin", "record", document, Bench.NOW);
    Ring.KeySet key = ring.key("second").orElseThrow();
    PublicRecord shared = key.sharing(SigningMode.PARALLEL).orElseThrow();
    List<Integer> signers = List.of(1, 2, 4);
    int row = Bench.plan(Bench.request("any"), SigningMode.PARALLEL, 1, 1, 2, 4).row();
    Plan plan = new Plan(1, "parallel", shared.keyId().octets(), 0, row, signers);
    Octets header =
        new SessionHeaders(ring)
            .header(key, request.request(), request.id(), plan, OptionalInt.empty())
            .hash()
            .octets();
    Prepare prepare =
        new Prepare(
            request.id(), request.jws().text(), Octets.of(document), plan, header, List.of());

    assertThatThrownBy(() -> checks(ring, true).check(prepare, Optional.empty(), Bench.NOW))
        .isInstanceOf(RefusalException.class)
        .hasMessageStartingWith("request:purpose");
  }

  @Test
  void aLoggedVoteForARecordBindsItOnlyIfItWasForTheAdminKey() {
    SigningRequest other = Bench.request("any").request();

    assertThatNoException()
        .isThrownBy(() -> afterVote("second").requireCommitment(1, other, Bench.NOW));
    assertThatThrownBy(() -> afterVote("swa").requireCommitment(1, other, Bench.NOW))
        .hasMessageStartingWith("record:other");
  }

  private static AttemptLedger afterVote(String key) {
    SignedRequest request =
        TestPurposes.request(
            Bench.TEST_RING, key, "admin", "record", Bench.nextRecord(), Bench.NOW);
    Plan plan = Bench.plan(Bench.request("any"), SigningMode.PARALLEL, 1, 1, 2, 4);
    HeaderHash header = new HeaderHash(Octets.of(new byte[32]));
    return AttemptLedger.EMPTY.with(
        new DeviceEvent.Voted(
            request,
            List.of(),
            plan,
            header,
            1,
            Octets.of(new byte[64]),
            1,
            Bench.NOW,
            Optional.empty()));
  }

  private static long ringRecord(boolean atRest, Prepare prepare) {
    PrepareChecks checks = checks(Bench.RING, atRest);
    return checks.ringRecord(checks.check(prepare, Optional.empty(), Bench.NOW), prepare.content());
  }

  private static Prepare prepareRecord() {
    RingChange change =
        RELEASE.addedTo(
            Bench.TEST_RING,
            Bench.RING,
            Bench.RING.record().agents().stream().map(a -> a.name()).toList(),
            Bench.TEST_RING.identity(TestRing.REQUESTER));
    byte[] document = RingChange.unsigned(Bench.RING, change.record(Bench.NOW)).octets();
    SignedRequest request = Bench.TEST_RING.adminRequest(document, Bench.NOW);
    Plan plan = Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 4);
    return Bench.prepare(request, plan, Octets.of(document), List.of());
  }

  private static PrepareChecks checks(Ring ring, boolean hasShares) {
    ShareInventory holdings =
        new ShareInventory() {
          @Override
          public boolean isUsable(KeyId keyId) {
            return true;
          }

          @Override
          public boolean isStored(String key, PublicRecord record) {
            return hasShares && record.keyId().equals(RELEASE.shared().keyId());
          }
        };
    return new PrepareChecks(ring, Bench.party(1), holdings, DeviceLimits.DEFAULT);
  }
}
