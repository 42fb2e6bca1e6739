package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.device.internal.check.ShareInventory;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A device that was restored from a backup waits for the record that lists the restore. */
class RestoredDeviceTest {
  private final Ring ring = Bench.TEST_RING.freshRing();

  private String restoreId = "second";

  private void check(Prepare prepare) {
    ShareInventory restored =
        new ShareInventory() {
          @Override
          public boolean isUsable(KeyId keyId) {
            return true;
          }

          @Override
          public Optional<String> restoreId() {
            return Optional.of(restoreId);
          }
        };
    new PrepareChecks(ring, Bench.party(1), restored, DeviceLimits.DEFAULT)
        .check(prepare, Optional.empty(), Bench.NOW);
  }

  private void sign(UnaryOperator<Custody> change) {
    new TestPeople(Bench.TEST_RING).take(ring, RingChange.of(ring).custody(change));
  }

  @Test
  void refusesDocumentsUntilItsOwnRestoreIsListed() {
    Prepare document = TestAttempt.parallel(1, 1, 2, 4).prepare(1);
    String device = Bench.party(1).name();
    Custody.Custodian spare =
        new Custody.Custodian("spare", Octets.of(AgreementKey.fresh().spki()).hex());
    sign(custody ->
        custody.with(
            new Custody.Copy(
                "copy",
                device,
                Custody.Copy.STANDBY,
                1,
                List.of(spare),
                KeyEpochs.keyIds(ring, device))));
    sign(custody -> custody.with(new Custody.Restore("first", device, "copy")));
    assertThatThrownBy(() -> check(document)).hasMessageContaining("restore confirm");

    sign(custody -> custody.with(new Custody.Restore("second", device, "copy")));
    assertThatCode(() -> check(document)).doesNotThrowAnyException();
    assertThatThrownBy(() -> PrepareChecks.requireListed(ring, "device-2", Optional.of("second")))
        .hasMessageContaining("restore confirm");
  }

  @Test
  void votesForNoAutomaticRecord() {
    new TestPeople(Bench.TEST_RING).take(ring, RingChange.of(ring).refresh(TestRing.MAIN));
    TestResharing resharing = new TestResharing(Bench.TEST_RING);
    ReshareOrder order = ReshareOrder.pending(ring, Bench.NOW).get(0);
    byte[] commit =
        resharing.draft(ring, List.of(resharing.run(order)), List.of(), Bench.NOW).octets();
    SignedRequest request = resharing.request(ring, commit, Bench.NOW);
    var plan = Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 4);

    assertThatThrownBy(() -> check(Bench.prepare(request, plan, Octets.of(commit), List.of())))
        .hasMessageContaining("restore confirm");
  }

  @Test
  void helpsToSignARecordUnlessItWasAHotStandby() {
    SignedRequest request = Bench.TEST_RING.adminRequest(Bench.nextRecord(), Bench.NOW);
    Prepare plain =
        Bench.prepare(request, Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 4), 1);
    Prepare record =
        new Prepare(
            plain.request(),
            plain.signedRequest(),
            Octets.of(Bench.nextRecord()),
            plain.plan(),
            plain.header(),
            plain.approvals());

    assertThatCode(() -> check(record)).doesNotThrowAnyException();

    restoreId = "hot-second";
    assertThatThrownBy(() -> check(record)).hasMessageContaining("restore confirm");
  }

  @Test
  void aMachineSignsNothingOnceAHotStandbyHasTakenOverFromIt() {
    String device = Bench.party(1).name();
    TestPeople people = new TestPeople(Bench.TEST_RING);
    Prepare document = TestAttempt.parallel(1, 1, 2, 4).prepare(1);
    takeOver(CopyEntries.hot(ring, device, people.enrol("spare")), "second");
    assertThatCode(() -> check(document)).doesNotThrowAnyException();
    assertThatThrownBy(() -> PrepareChecks.requireListed(ring, device, Optional.empty()))
        .hasMessageContaining("has taken over");
    assertThatCode(() -> PrepareChecks.requireListed(ring, "device-2", Optional.empty()))
        .doesNotThrowAnyException();

    takeOver(CopyEntries.hot(ring, device, people.enrol("other")), "third");

    assertThatThrownBy(() -> check(document)).hasMessageContaining("has taken over");
  }

  private void takeOver(Custody.Copy hot, String id) {
    sign(custody -> custody.with(hot));
    sign(custody ->
        HotStandbys.withRestore(custody, new Custody.Restore(id, hot.party(), hot.id())));
  }
}
