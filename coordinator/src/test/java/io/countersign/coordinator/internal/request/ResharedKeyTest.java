package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.Rings;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests open and journaled requests when their key is reshared. */
class ResharedKeyTest {
  private final TestRing made = Rings.SMALL.copy();
  private final Ring ring = made.ring();
  private final RequestBench bench = new RequestBench(made);

  @Test
  void serialModeAsksOneSignerAtATimeInThePlannedOrder() {
    reshare(1, 2, 3);
    begin("serial", 1, 2);
    List<String> order = bench.plan().order().stream().map(i -> "device-" + i).toList();

    bench.answerAll();
    assertThat(bench.questions().asMap()).containsOnlyKeys(order.get(0));
    bench.answerAll();
    assertThat(bench.questions().asMap()).containsOnlyKeys(order.get(1));
    bench.answerAll();
    bench.compute();

    assertThat(bench.view().state()).isEqualTo("signed");
    assertThat(bench.view().mode()).isEqualTo("serial");
  }

  @ParameterizedTest
  @ValueSource(strings = {"parallel", "serial"})
  void anAttemptWhoseSignerIndexNoLongerExistsIsPlannedAgain(String mode) {
    begin(mode, 2, 3);
    bench.answerAll();
    reshare(2, 3);

    bench.tick(Duration.ofMillis(1));
    finish();

    assertThat(bench.stored.attempts()).isEqualTo(2);
    assertThat(bench.view().signers()).containsExactly("device-2", "device-3");
  }

  @Test
  void aRefusalOfTheOldEpochDoesNotExcludeTheDeviceThatInheritsItsIndex() {
    begin("parallel", 1, 2);
    bench.refuse("device-1", Refusal.of(Refusal.Code.BAD_REQUEST, "request:kind", "never"));
    assertThat(bench.stored.excluded()).containsOnlyKeys(1);
    reshare(2, 3);

    bench.agree(3);
    finish();

    assertThat(replayed().excluded()).isEmpty();
  }

  @Test
  void aDeviceThatIsAnEpochAheadDoesNotRest() {
    begin("parallel", 1, 2);
    new TestPeople(made).take(ring, RingChange.of(ring).refresh(TestRing.MAIN));

    bench.refuse("device-1", Refusal.of(Refusal.Code.NOT_READY, "header:epoch", "it has ended"));

    assertThat(bench.stored.attempts()).isEqualTo(2);
    assertThat(bench.view().signers()).containsExactly("device-1", "device-2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"share:lost", "share:restored"})
  void anAutomaticRecordIsRefusedOnceTooFewDevicesCanSignIt(String check) {
    new TestPeople(made).take(ring, RingChange.of(ring).refresh(TestRing.MAIN));
    bench.devices.forEachName(bench::up);
    TestResharing resharing = new TestResharing(made);
    var commit = resharing.run(ReshareOrder.pending(ring, bench.now).get(0));
    byte[] document = resharing.draft(ring, List.of(commit), List.of(), bench.now).octets();
    bench.feed(
        new RequestInput.Submitted(
            resharing.request(ring, document, bench.now),
            Optional.of(Octets.of(document)),
            List.of()));

    for (int i = 0; i < 2; i++) {
      bench.refuse(bench.view().signers().get(0), Refusal.of(Refusal.Code.NOT_READY, check, "no"));
    }

    assertThat(bench.view().state()).isEqualTo("refused");
    assertThat(bench.stored.excluded().values()).hasSize(2).allMatch(e -> e.check().equals(check));
  }

  @Test
  void aSignedRequestKeepsItsSignersWhenItIsReplayedInALaterEpoch() {
    begin("serial", 2, 3);
    finish();
    reshare(1, 2);

    assertThat(replayed().signerNames()).containsExactly("device-2", "device-3");
    assertThat(replayed().resolved().record().epoch()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"parallel", "serial"})
  void withOffsetsOnlyALiarIsBlamed(String mode) {
    new TestPeople(made).upgrade(ring);
    reshare(1, 2, 3);
    bench.devices.get("device-1").lie();
    begin(mode, 1, 2);
    bench.agree(3);

    finish();

    assertThat(bench.stored.excluded()).containsOnlyKeys(1);
  }

  @Test
  void anUpgradeBetweenTwoPartialSignaturesChangesNeither() {
    reshare(1, 2, 3);
    begin("serial", 1, 2);
    bench.answerAll();
    bench.answerAll();
    new TestPeople(made).upgrade(ring);

    finish();

    assertThat(bench.stored.attempts()).isEqualTo(1);
  }

  private void begin(String mode, int first, int second) {
    bench.submit(mode);
    bench.agree(first);
    bench.agree(second);
  }

  private void finish() {
    bench.play(Duration.ofMinutes(1), bench.honestBut((device, question) -> Optional.empty()));
    assertThat(bench.view().state()).isEqualTo("signed");
  }

  private RequestState replayed() {
    RequestState state = RequestState.EMPTY;
    for (RequestEvent event : bench.journal) {
      state = state.apply(event, ring);
    }
    return state;
  }

  /** Reshares the key to the devices that had these indices. */
  private void reshare(Integer... indices) {
    List<Custody.Holder> all =
        ReshareOrder.holders(ring.configuration(), ring.key(TestRing.MAIN).orElseThrow().record());
    List<Custody.Holder> holders = List.of(indices).stream().map(i -> all.get(i - 1)).toList();
    new TestPeople(made).take(ring, RingChange.of(ring).reshare(TestRing.MAIN, 2, holders));
    TestResharing resharing = new TestResharing(made);
    resharing.commit(ring, TestRing.MAIN);
    bench.devices.forEachName(name -> bench.devices.get(name).useSharesOf(resharing));
    bench.devices.forEachName(bench::up);
  }
}
