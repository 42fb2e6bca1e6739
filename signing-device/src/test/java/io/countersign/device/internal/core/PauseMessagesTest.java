package io.countersign.device.internal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.DeviceLimits;
import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.testing.TestPauses;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which pauses a device takes, keeps and lists when another device is dishonest. */
class PauseMessagesTest {
  private static final TestRing MADE = TestRing.of(2, 3);

  private final Instant now = Instant.now();
  private final Ring ring = MADE.ring().snapshot();
  private final TestPeople people = new TestPeople(MADE);
  private final TestPauses pauses = new TestPauses(people, ring, now);
  private CoreState state = CoreState.EMPTY;

  PauseMessagesTest() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    people.upgrade(ring, 6);
  }

  @Test
  void aReceiptNeverReplacesTheCardsSignature() {
    assertThatThrownBy(() -> hold(TestPauses.forged(pauses.ofKey("ada"))))
        .hasMessageStartingWith("pause:signature");
  }

  @Test
  void aReceiptPausesNoInventedKey() {
    assertThatThrownBy(() -> hold(pauses.of("cy", true, Pause.KEY, "invented")))
        .hasMessageStartingWith("pause:target");
  }

  @Test
  void aReceiptLetsNoMachinePause() {
    String name = MADE.ring().record().agents().get(0).name();
    Pause pause =
        new Pause(1, ring.genesis().hex(), name, true, Pause.RING, "", "", 1, "0".repeat(32));
    String text = pause.sign(ring.agent(name).orElseThrow().serial(), MADE.cardSigner(name));

    assertThatThrownBy(() -> hold(SignedPause.read(text))).hasMessageStartingWith("pause:right");
  }

  @Test
  void aReplacedCardHasASmallQuotaOfItsOwn() {
    List<SignedPause> former = Stream.generate(() -> pauses.ofKey("cy")).limit(5).toList();
    replaceCard("cy");

    former.subList(0, 4).forEach(this::hold);
    assertThatThrownBy(() -> hold(former.get(4))).hasMessageStartingWith("quota:pauses");
    hold(pauses.ofKey("cy"));
    assertThat(listed()).hasSize(5);
  }

  @Test
  void replayedPausesDoNotKeepTheirCardFromPausingMore() {
    Stream.generate(() -> pauses.ofKey("ada")).limit(SignedPause.MAX_PER_CARD).forEach(this::hold);
    SignedPause all = pauses.of("ada", true, Pause.RING, "");

    hold(all);
    assertThat(listed()).contains(all.text());
  }

  @Test
  void manyPausesOfOneCardHideNoOtherCards() {
    Stream.generate(() -> pauses.ofKey("cy"))
        .limit(PauseMessage.Pauses.MAX_LISTED)
        .forEach(this::store);
    SignedPause last = pauses.ofKey("ada");

    hold(last);
    assertThat(listed()).contains(last.text());
  }

  @Test
  void aStartDropsAThousandForgedPausesAndKeepsThoseOfFormerCards() {
    String serial = ring.agent("ada").orElseThrow().serial();
    for (int i = 0; i < 1000; i++) {
      Pause pause =
          new Pause(
              1, ring.genesis().hex(), "ada", true, Pause.RING, "", "", 1, "%032x".formatted(i));
      store(SignedPause.read(pause.sign(i < 32 ? serial : pause.nonce(), bytes -> new byte[256])));
    }
    List<SignedPause> real = Stream.of("ada", "bo", "cy").map(pauses::ofKey).toList();
    real.forEach(this::store);
    replaceCard("bo");
    people.take(ring, RingChange.of(ring).revoke("cy"));
    var started = new DeviceEvent.Started("", false, List.of(), List.of(), ring.hash());

    Step step =
        new DeviceCore(ring, self(), null, Octets::sha256, DeviceLimits.DEFAULT)
            .step(state, new Input.Startup(started, now));

    assertThat(step.state().ledger().pauses().inForce().size()).isEqualTo(real.size());
    assertThat(step.state().ledger().pauses().inForce()).isEqualTo(real);
  }

  private void replaceCard(String person) {
    people.take(
        ring, people.add(RingChange.of(ring), person, List.of("device-1", "device-2", "device-3")));
  }

  /** Adds a pause unchecked, as the replay of a log does. */
  private void store(SignedPause pause) {
    state = Step.of(state).act(new DeviceEvent.PauseNoted(pause, Optional.empty(), 0)).state();
  }

  private void hold(SignedPause pause) {
    String receipt = TestPauses.receipt(MADE, "device-2", pause.id(), false);
    state = answer(new PauseMessage.Hold(pause.text(), receipt)).state();
  }

  private List<String> listed() {
    var reply = (Effect.Send) answer(new PauseMessage.AskPauses()).effects().get(0);
    return ((PauseMessage.Pauses)
            DeviceProtocol.enclosed(reply.message(), PauseMessage.class).orElseThrow())
        .inForce();
  }

  private Step answer(PauseMessage message) {
    return new PauseMessages(ring, self(), Octets::sha256)
        .answer(Step.of(state), TestRing.COORDINATOR, message, now);
  }

  private Ring.Party self() {
    return ring.party("device-1").orElseThrow();
  }

  @Test
  void aReceiptStoresNoPauseThatNobodyCouldEnd() {
    Ring machines = MADE.freshRing();
    people.take(machines, people.add(RingChange.of(machines), "ada", List.of("device-1")));
    people.upgrade(machines, 6);
    SignedPause pause = new TestPauses(people, machines, now).of("ada", true, Pause.RING, "");
    var hold =
        new PauseMessage.Hold(
            pause.text(), TestPauses.receipt(MADE, "device-2", pause.id(), false));

    assertThatThrownBy(() ->
            new PauseMessages(machines, self(), Octets::sha256)
                .answer(Step.of(state), TestRing.COORDINATOR, hold, now))
        .hasMessageStartingWith("pause:endless");
  }
}
