package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.FakeDevice;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Hop;
import io.countersign.protocol.wire.DeviceProtocol.HopSigned;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.RouteHop;
import io.countersign.protocol.wire.DeviceProtocol.RoutedHop;
import io.countersign.protocol.wire.DeviceProtocol.RoutedPartial;
import io.countersign.protocol.wire.DeviceProtocol.RoutedRefusal;
import io.countersign.protocol.wire.DeviceProtocol.SignHop;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests a serial attempt of two signers whose message servers pass the hop. */
class RoutedHopsTest {
  private static final TestRing RING = TestRing.split(2, 3);

  private final RequestBench bench = new RequestBench(RING);
  private final FakeDevice first;
  private final FakeDevice second;
  private final List<RequestEffect> announced;
  private final SignHop start;

  RoutedHopsTest() {
    bench.submit("serial");
    bench.agree(1);
    announced = bench.agree(2).effects();
    first = bench.devices.get("device-" + bench.plan().order().get(0));
    second = bench.devices.get("device-" + bench.plan().order().get(1));
    bench.answerAll();
    start = (SignHop) bench.questions().get(first.name());
  }

  @Test
  void theCoordinatorAsksOnlyTheFirstSignerAndStoresEveryHop() {
    assertThat(announced)
        .contains(
            new RequestEffect.ToDevice(
                first.name(), new RouteHop(start.request(), 1, "", second.name())),
            new RequestEffect.ToDevice(
                second.name(), new RouteHop(start.request(), 1, first.name(), "")));
    Hop hop = reportFirst(true);
    assertThat(bench.questions().names()).isEmpty();
    reportSecond(hop);
    bench.compute();
    assertThat(((RequestEvent.Signed) bench.stored.ending().orElseThrow()).hops())
        .hasSize(2)
        .startsWith(hop);
  }

  @Test
  void theLastReportIsEnough() {
    reportSecond(((HopSigned) first.answer(start)).hop());
    bench.compute();
    assertThat(bench.stored.signature()).isPresent();
  }

  @Test
  void theCoordinatorCarriesALostHopInTheSameAttempt() {
    reportFirst(true);
    bench.tick(RoutedHops.FALLBACK);
    bench.answerAll();
    bench.compute();
    assertThat(bench.lastEvent(RequestEvent.Signed.class).attempt()).isEqualTo(1);
  }

  @Test
  void aHopThatWasNotPassedOnIsCarriedAtOnce() {
    Hop hop = reportFirst(false);
    assertThat(bench.questions().get(second.name())).isEqualTo(after(hop));
  }

  @Test
  void aWrongHopIsBlamedByProof() {
    first.lie();
    reportSecond(reportFirst(true));
    bench.answerAll();
    bench.compute();
    assertThat(bench.view().culprits())
        .singleElement()
        .matches(one -> one.device().equals(first.name()));
  }

  @Test
  void aSignerOfTwoValuesIsBlamedAndNotItsNeighbour() {
    Hop right = ((HopSigned) first.answer(start)).hop();
    first.lie();
    reportFirst(true);
    reportSecond(right);
    assertThat(bench.lastEvent(RequestEvent.AttemptFailed.class).excluded())
        .containsExactly(new RequestEvent.Exclusion(right.device(), "hop:two", true));
  }

  @Test
  void anUnsignedHopBlamesNobodyAndEndsTheRouting() {
    Hop hop = reportFirst(true);
    reportSecond(new Hop(hop.device(), hop.y(), hop.proof(), Octets.of(new byte[64])));
    assertThat(bench.lastEvent(RequestEvent.AttemptFailed.class).excluded()).isEmpty();
    bench.play(
        Duration.ofMinutes(1),
        (device, question) -> {
          assertThat(question).isNotInstanceOf(RouteHop.class);
          return Optional.of(bench.devices.get(device).answer(question));
        });
    assertThat(bench.stored.signature()).isPresent();
  }

  @Test
  void spoiledVotesDoNotCountAgainstTheDeviceThatRefusesThem() {
    Hop hop = reportFirst(true);
    Refusal refusal = Refusal.of(Refusal.Code.BAD_CONTRIBUTION, "vote:signature", "not signed");
    bench.answer(
        second.name(),
        new RoutedRefusal(List.of(hop), new Refused(start.request(), 1, second.name(), refusal)));
    assertThat(bench.questions().get(second.name())).isEqualTo(after(hop));
  }

  @Test
  void aResharedKeysSignersAskEachOtherWithTheSameFallback() {
    TestRing made = TestRing.split(2, 2);
    new TestPeople(made).take(made.ring(), RingChange.of(made.ring()).refresh(TestRing.MAIN));
    TestResharing resharing = new TestResharing(made);
    resharing.commit(made.ring(), TestRing.MAIN);
    for (boolean lost : List.of(true, false)) {
      RequestBench chain = new RequestBench(made);
      chain.devices.forEachName(name -> chain.devices.get(name).useSharesOf(resharing));
      chain.submit("serial");
      chain.agree(1);
      chain.agree(2);
      chain.answerAll();
      String one = "device-" + chain.plan().order().get(0);
      String two = "device-" + chain.plan().order().get(1);
      DeviceProtocol release = chain.questions().get(one);
      if (!lost) {
        chain.answer(two, chain.devices.get(two).answer(release)); // It overtakes the first.
      }
      chain.answer(
          one, new RoutedPartial((PartiallySigned) chain.devices.get(one).answer(release)));
      assertThat(chain.questions().names()).isEmpty();
      if (lost) {
        chain.tick(RoutedHops.FALLBACK);
        chain.answerAll();
      }
      chain.compute();
      assertThat(chain.lastEvent(RequestEvent.Signed.class).attempt()).isEqualTo(1);
    }
  }

  private Hop reportFirst(boolean passedOn) {
    HopSigned signed = (HopSigned) first.answer(start);
    bench.answer(first.name(), new RoutedHop(List.of(), signed, passedOn));
    return signed.hop();
  }

  private void reportSecond(Hop input) {
    DeviceProtocol answer = second.answer(after(input));
    bench.answer(
        second.name(),
        answer instanceof HopSigned signed
            ? new RoutedHop(List.of(input), signed, false)
            : new RoutedRefusal(List.of(input), (Refused) answer));
  }

  private SignHop after(Hop hop) {
    return new SignHop(start.request(), 1, start.header(), start.votes(), List.of(hop));
  }
}
