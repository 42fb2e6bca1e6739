package io.countersign.device;

import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.Variants.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.device.internal.check.ShareInventory;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks before a vote that a later check would hide, and the cases in which they do not apply. */
class PrepareChecksTest {
  private static final TestPeople PEOPLE = new TestPeople(Bench.TEST_RING);
  private static final Prepare DOCUMENT = TestAttempt.parallel(1, 1, 2, 4).prepare(1);
  private final Ring ring = Bench.RING.snapshot();

  /** A device that has its share of the admin key and no other, old or new. */
  private static final class AdminShareOnly implements ShareInventory {
    @Override
    public boolean isUsable(KeyId keyId) {
      return keyId.equals(Bench.record(Bench.RING.swa(), SigningMode.PARALLEL).keyId());
    }

    @Override
    public boolean lacks(String key, KeyId id) {
      return true;
    }
  }

  private PrepareChecks checks() {
    return new PrepareChecks(ring, Bench.party(1), new AdminShareOnly(), DeviceLimits.DEFAULT);
  }

  private static Prepare prepare(SignedRequest request, byte[] content) {
    Plan plan = Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 4);
    return Bench.prepare(request, plan, Octets.of(content), List.of());
  }

  private static Prepare record(byte[] content) {
    return prepare(Bench.TEST_RING.adminRequest(content, Bench.NOW), content);
  }

  private long sequence(Prepare prepare) {
    return checks()
        .ringRecord(checks().check(prepare, Optional.empty(), Bench.NOW), prepare.content());
  }

  private void assertStops(String reason, Prepare prepare) {
    assertThatThrownBy(() -> checks().check(prepare, Optional.empty(), Bench.NOW))
        .hasMessageContaining(reason);
  }

  @Test
  void anUnlockRequestIsNeverSigned() {
    SignedRequest unlock = Bench.request(request -> with(request, "purpose", Purposes.UNLOCK));
    assertStops("approved, and never signed", prepare(unlock, Bench.DOCUMENT));
  }

  @Test
  void signersAreDevicesOfTheKey() {
    Prepare good = record(Bench.nextRecord());
    for (List<Integer> signers : List.of(List.of(0, 1, 2), List.of(1, 2, 6))) {
      assertStops(
          "need devices of 1 to 5", with(good, "plan", with(good.plan(), "signers", signers)));
    }
  }

  @Test
  void aDeletedKeyIsNamedBeforeItsMissingShare() {
    assertStops("see its log and status", DOCUMENT);
    Bench.TEST_RING.take(ring, RingChange.of(ring).deleteKey(MAIN));
    assertStops("was deleted", DOCUMENT);
  }

  @Test
  void aRecordThatKeepsTheBuildsIsSignedOnAnyBuild() {
    Bench.nameBuild(ring, "b".repeat(64));
    RingChange change = RingChange.of(ring).revoke(TestRing.VISITOR);
    assertThat(sequence(record(TestPeople.draft(ring, change, Bench.NOW).octets()))).isEqualTo(2);
  }

  @Test
  void aDeviceThatMissedAResharingSignsItsCommitAndThenSaysThatItIsBehind() {
    List<Custody.Holder> holders =
        ReshareOrder.holders(ring.configuration(), Bench.mainKey().record());
    PEOPLE.take(ring, RingChange.of(ring).reshare(MAIN, 2, holders));
    TestResharing resharing = new TestResharing(Bench.TEST_RING);
    AutomaticDrafts.Commit commit =
        resharing.run(ReshareOrder.pending(ring, Bench.NOW).get(0), "device-1");
    Jws.Unsigned draft = resharing.draft(ring, List.of(commit), List.of(), Bench.NOW);

    assertThat(
            sequence(prepare(resharing.request(ring, draft.octets(), Bench.NOW), draft.octets())))
        .isEqualTo(2);
    resharing.take(ring, draft);
    assertStops("header:epoch", DOCUMENT);
    assertStops("is catching up", with(DOCUMENT, "plan", with(DOCUMENT.plan(), "epoch", 1)));
  }
}
