package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.device.internal.check.ShareInventory;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.testing.RecordRequests;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a device signs an automatic record without approvals, and nothing else. */
class AutomaticRecordDeviceIT {
  private final Ring ring = Bench.RING.snapshot();
  private final TestResharing resharing = new TestResharing(Bench.TEST_RING);
  private final CoreDevice device = new CoreDevice(1, DeviceLimits.DEFAULT, Bench.vault(1), ring);

  @BeforeEach
  void orderARefresh() {
    new TestPeople(Bench.TEST_RING).take(ring, RingChange.of(ring).refresh(TestRing.MAIN));
  }

  private static Plan plan(SignedRequest request) {
    return Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 3);
  }

  private static Prepare prepare(SignedRequest request, byte @Nullable [] document) {
    return Bench.prepare(
        request, plan(request), document == null ? null : Octets.of(document), List.of());
  }

  private String refusal(SignedRequest request, byte @Nullable [] document) {
    return device.ask(prepare(request, document), Refused.class).refusal().check();
  }

  /** The shares of a device that has none of a new epoch. */
  private static final class OldShares implements ShareInventory {
    @Override
    public boolean isUsable(KeyId keyId) {
      return true;
    }

    @Override
    public boolean lacks(String key, KeyId id) {
      return true;
    }
  }

  @Test
  void votesForNoCommitOfAShareThatItHasLost() {
    ReshareOrder order = ReshareOrder.pending(ring, Bench.NOW).get(0);
    byte[] commit =
        resharing.draft(ring, List.of(resharing.run(order)), List.of(), Bench.NOW).octets();
    Prepare prepare = prepare(resharing.request(ring, commit, Bench.NOW), commit);
    PrepareChecks checks =
        new PrepareChecks(ring, Bench.party(1), new OldShares(), DeviceLimits.DEFAULT);

    assertThatThrownBy(() ->
            checks.ringRecord(
                checks.check(prepare, Optional.empty(), Bench.NOW), prepare.content()))
        .hasMessageContaining("no longer has the new share");

    var signer = Bench.TEST_RING.identity(TestRing.COORDINATOR);
    SignedRequest forADay =
        AutomaticDrafts.request(
            ring, commit, TestRing.COORDINATOR, signer::sign, Bench.NOW, Duration.ofDays(1));
    assertThat(refusal(forADay, commit)).isEqualTo(AutomaticRecord.CHECK);
  }

  @Test
  void signsACommitAlsoAcrossARestart() {
    ReshareOrder order = ReshareOrder.pending(ring, Bench.NOW).get(0);
    byte[] commit =
        resharing.draft(ring, List.of(resharing.run(order)), List.of(), Bench.NOW).octets();
    SignedRequest request = resharing.request(ring, commit, Bench.NOW);

    assertThat(
            refusal(
                RecordRequests.named(Bench.TEST_RING, request.request().name(), commit, Bench.NOW),
                commit))
        .isEqualTo("quorum");
    device.ask(prepare(request, commit), Voted.class);
    assertThat(device.kept).isEqualTo(Octets.of(commit));
    device.restart();
    device.ask(new TestAttempt(request, plan(request)).signPartially(), PartiallySigned.class);
  }

  @Test
  void signsNoOtherRecordAndNoDocumentForACoordinator() {
    for (RingChange change :
        List.of(
            RingChange.of(ring).revoke("device-5"),
            RingChange.of(ring).cancelReshare(TestRing.MAIN))) {
      byte[] record = TestPeople.draft(ring, change, Bench.NOW).octets();
      assertThat(refusal(resharing.request(ring, record, Bench.NOW), record))
          .isEqualTo(AutomaticRecord.CHECK);
      assertThat(refusal(resharing.request(ring, record, Bench.NOW), null))
          .isEqualTo("content:missing");
    }
    SignedRequest document = resharing.request(ring, Bench.DOCUMENT, Bench.NOW);
    assertThat(refusal(document, Bench.DOCUMENT)).startsWith("content:");
    assertThat(refusal(forKeyMain(document.request()), Bench.DOCUMENT))
        .isEqualTo("request:requester");
    assertThat(device.kinds()).doesNotContain("vote");
  }

  private static SignedRequest forKeyMain(SigningRequest r) {
    var coordinator = Bench.TEST_RING.identity(TestRing.COORDINATOR);
    return SignedRequest.sign(
        new SigningRequest(
            r.v(),
            TestRing.MAIN,
            "document",
            r.alg(),
            r.mode(),
            r.digest(),
            r.size(),
            r.name(),
            r.form(),
            r.requester(),
            r.notBefore(),
            r.notAfter(),
            r.nonce()),
        coordinator.publicKey().serial(),
        coordinator::sign);
  }
}
