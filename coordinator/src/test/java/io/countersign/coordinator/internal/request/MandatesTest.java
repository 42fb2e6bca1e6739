package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.MandateSamples;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.Rings;
import io.countersign.coordinator.VerifiedSignatures;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Tests the transitions of batches, grants and their uses. */
class MandatesTest {
  private static final TestRing RING = Rings.SMALL;

  private final RequestBench parent = new RequestBench(RING);
  private final RequestBench use = new RequestBench(RING);
  private final MandateSamples samples = new MandateSamples(RING, parent.now);
  private final Mandate grant = samples.grant(2);

  private void submit(Mandate mandate) {
    parent.feed(
        new RequestInput.Submitted(mandate.parent(), Optional.of(mandate.content()), List.of()));
  }

  private void approve(Mandate mandate) {
    submit(mandate);
    parent.agree(1);
    parent.agree(2);
  }

  private void submitUse(Mandate mandate) {
    use.feed(
        new RequestInput.Submitted(
            samples.use(mandate, 0, 0),
            Optional.of(MandateSamples.document(0)),
            List.of(),
            Optional.of(new RequestInput.Under(parent.stored, 0))));
  }

  private int admit(SignedRequest request, OptionalInt slot, Instant now) {
    return Slots.admit(
        parent.stored, parent.last.quorumView(), request, Optional.empty(), slot, RING.ring(), now);
  }

  @Test
  void aMandateAsksEveryoneAndIsNeverSentToDevices() {
    submit(grant);
    assertThat(parent.asked()).contains("agent-1-1", "agent-2-1", "agent-3-1");
    parent.agree(1);
    assertThatThrownBy(() -> admit(samples.use(grant, 0, 0), OptionalInt.empty(), parent.now))
        .hasMessageContaining("mandate:not-approved");

    parent.agree(2);
    parent.restart();

    assertThat(parent.view().state()).isEqualTo(RequestView.APPROVED);
    assertThat(parent.attempts()).isZero();
  }

  @Test
  void aUseMustFitItsMandate() {
    Mandate batch = samples.batch(2);
    approve(batch);
    SignedRequest second = samples.use(batch, 1, 1);

    assertThat(admit(second, OptionalInt.of(1), parent.now)).isEqualTo(1);
    assertThatThrownBy(() -> admit(second, OptionalInt.of(0), parent.now))
        .hasMessageContaining("mandate:entry");
    assertThatThrownBy(() -> admit(second, OptionalInt.empty(), parent.now))
        .hasMessageContaining("mandate:slot");
    parent.tick(Duration.ofHours(2));
    assertThatThrownBy(() -> admit(second, OptionalInt.of(1), parent.now))
        .hasMessageContaining("the batch expired at");
  }

  @Test
  void entriesThatWereSignedTogetherShareAWriteAndCountOnce() {
    approve(samples.batch(3));

    parent.feed(new RequestInput.EntriesSigned(List.of(2, 0, 2)));
    assertThat(parent.last.events()).hasSize(2);
    assertThat(parent.stored.isOpen()).isTrue();

    parent.feed(new RequestInput.EntriesSigned(List.of(1, 0)));
    assertThat(parent.stored.isCompleteBatch()).isTrue();
    assertThat(parent.stored.isEnded()).isTrue();
  }

  @Test
  void aWrongValueFailsItsSliceAndItsProofNamesTheCulprit() {
    Mandate batch = samples.batch(3);
    approve(batch);
    parent.agree(3);
    use.feed(
        new RequestInput.Submitted(
            samples.order(batch, 0, 0, 1, 2),
            Optional.of(MandateSamples.content(0, 1, 2)),
            List.of(),
            Optional.of(new RequestInput.Under(parent.stored, 0))));
    String liar = use.stored.signerNames().getFirst();
    use.devices.get(liar).lie();

    use.answerAll(); // Votes.
    use.answerAll(); // Values.
    use.compute();
    assertThat(use.questions().get(liar))
        .isInstanceOfSatisfying(
            DeviceProtocol.ProveEntry.class, asked -> assertThat(asked.entry()).isEqualTo(2));
    use.answerAll();
    use.compute();
    use.answerAll();
    use.answerAll();
    use.compute();

    assertThat(use.view().state()).isEqualTo(RequestView.SIGNED);
    assertThat(use.view().culprits())
        .extracting(RequestView.CulpritView::device)
        .containsExactly(liar);
    Octets signatures = use.stored.signature().orElseThrow();
    use.restart();
    assertThat(VerifiedSignatures.verify(use.stored.resolved(), signatures, () -> null).octets())
        .isEqualTo(signatures);
    List<Octets> each = signatures.split(signatures.length() / 3);
    assertThatThrownBy(() ->
            VerifiedSignatures.verify(
                use.stored.resolved(), Octets.join(each.reversed()), () -> null))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aLaterApprovalLetsAUseSurviveTheLossOfADevice() {
    approve(grant);
    use.down("device-1");
    submitUse(grant);
    assertThat(use.last.effects()).isEmpty();
    assertThat(use.view().state()).isEqualTo(RequestView.WAITING);

    parent.agree(3);
    use.feed(new RequestInput.MandateSeen(parent.stored));
    use.answerAll();
    use.answerAll();
    use.compute();

    assertThat(use.view().signers()).containsExactly("device-2", "device-3");
    assertThat(use.stored.signature()).isPresent();
    assertThat(use.stored.approvals()).containsOnlyKeys("device-2", "device-3");
  }

  @Test
  void aUseCommitsTheRefusalsOfItsMandateForTheLog() {
    submit(grant);
    parent.decline("agent-3-1", true);
    parent.agree(1);
    parent.agree(2);
    submitUse(grant);
    use.answerAll();
    use.answerAll();
    use.compute();

    assertThat(use.journal)
        .filteredOn(RequestEvent.Combined.class::isInstance)
        .flatMap(event -> ((RequestEvent.Combined) event).refused())
        .singleElement()
        .asString()
        .startsWith("agent-3-1: ");
  }

  @Test
  void aUseIsBlockedFromItsFirstWaitUntilItCanSign() {
    BlockedRequests blocked = new BlockedRequests();
    approve(grant);
    use.down("device-1");
    submitUse(grant);
    blocked.update(use.stored, use.view(), use.last.quorumView(), Instant.ofEpochSecond(100));
    blocked.update(use.stored, use.view(), use.last.quorumView(), Instant.ofEpochSecond(200));

    assertThat(blocked.oldestOfEachKey())
        .singleElement()
        .satisfies(request -> {
          assertThat(request.since()).isEqualTo(100);
          assertThat(request.missing()).contains("down: device-1");
        });

    parent.agree(3);
    use.feed(new RequestInput.MandateSeen(parent.stored));
    blocked.update(use.stored, use.view(), use.last.quorumView(), Instant.ofEpochSecond(300));
    assertThat(blocked.oldestOfEachKey()).isEmpty();
  }

  @Test
  void openUsesNeedNotHearOfAUsedSlot() {
    approve(grant);
    var approved = parent.stored;
    parent.feed(new RequestInput.SlotUsed(0, "document"));
    assertThat(parent.stored).isNotEqualTo(approved).matches(approved::equalsApartFromSlots);

    parent.feed(
        new RequestInput.Decided(
            List.of(
                new RequestEvent.AnswerGiven(
                    "device-1", "agent-1-1", Octets.EMPTY, Octets.EMPTY, Octets.EMPTY, 0))));
    assertThat(parent.stored.equalsApartFromSlots(approved)).isFalse();
  }

  @Test
  void aWithdrawalStopsASignatureThatIsNotYetReleased() {
    approve(grant);
    submitUse(grant);
    use.answerAll();
    RequestCore.Step combining = use.answerAll();
    long now = parent.now.getEpochSecond() + 60;
    parent.feed(
        new RequestInput.Decided(
            List.of(
                new RequestEvent.Dissented(
                    "agent-1-1", "device-1", Dissent.WITHDRAW, "", now, "a.b.c", now))));

    use.feed(new RequestInput.MandateSeen(parent.stored));
    use.last = combining;
    use.compute();

    assertThat(use.stored.signature()).isEmpty();
    assertThat(use.view().state()).isEqualTo(RequestView.COLLECTING);
    assertThat(use.asked()).isEmpty();
  }

  @Test
  void aRecoveredUseWaitsForItsMandateAndEndsWithIt() {
    approve(grant);
    submitUse(grant);

    assertThat(use.restart().effects()).isEmpty();
    use.feed(new RequestInput.MandateSeen(parent.stored));
    assertThat(use.questions().values())
        .hasSize(2)
        .hasOnlyElementsOfType(DeviceProtocol.PrepareUse.class);
    assertThat(use.attempts()).isEqualTo(1);

    parent.feed(new RequestInput.Cancelled());
    use.feed(new RequestInput.MandateSeen(parent.stored));
    assertThat(use.view().reason()).startsWith("the grant has ended: its requester cancelled it");
  }

  @Test
  void theComparisonOfABatchIsWorkedOutOnceForEachSetOfLimits() {
    Mandate batch = samples.batch(2);
    Ring ring = RING.freshRing();
    ResolvedRequest resolved =
        ResolvedRequest.of(batch.parent(), Optional.of(batch.content()), ring);
    assertThat(resolved.comparison(ring).needed()).isEqualTo(Seen.NOTHING);

    TestLimits.limit(new TestPeople(RING), ring, "format=raw compare=always");

    var demanded = resolved.comparison(ring);
    assertThat(demanded.needed()).isEqualTo(Seen.MATCHED);
    assertThat(resolved.comparison(ring)).isSameAs(demanded);
  }
}
