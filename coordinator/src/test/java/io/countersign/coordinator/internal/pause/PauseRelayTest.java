package io.countersign.coordinator.internal.pause;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.assessment.internal.PauseView;
import io.countersign.assessment.internal.findings.PauseFindings;
import io.countersign.coordinator.FakeDevice;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.pause.PauseHandover;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.testing.TestPauses;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that the coordinator and the devices agree again after either has lost or missed something.
 */
class PauseRelayTest {
  private final TestRing made = TestRing.shared(2, 3, 2, 2);
  private final Ring ring = made.ring();
  private final TestPeople people = new TestPeople(made);
  private final TestPauses pauses = new TestPauses(people, ring, Instant.now());
  private final Map<String, FakeDevice> devices = new TreeMap<>();
  private final Queue<Runnable> network = new ArrayDeque<>();
  private final List<PauseMessage> sent = new ArrayList<>();
  private final SignedPause pause;
  private PauseRelay relay;
  private long nanos;

  private final Clock clock =
      new NodeClock() {
        @Override
        public long nanoTime() {
          return nanos;
        }

        @Override
        public Instant instant() {
          return Instant.now();
        }

        @Override
        public ZoneId getZone() {
          return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
          return this;
        }
      };

  PauseRelayTest() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    people.upgrade(ring, 6);
    pause = pauses.ofKey("cy");
    startWithEmptyJournal();
    store(new PauseDecisions(relay).pause("cy", pause.text()));
  }

  private void startWithEmptyJournal() {
    relay =
        new PauseRelay(
            ring,
            clock,
            (to, message) -> {
              sent.add(DeviceProtocol.enclosed(message, PauseMessage.class).orElseThrow());
              FakeDevice device = devices.get(to);
              if (device != null) {
                network.add(() -> relay.take(to, device.answer(message)));
              }
            });
    publish(PauseBook.EMPTY);
  }

  private void publish(PauseBook book) {
    relay.publish(book, found -> network.add(() -> store(new PauseDecisions(relay).adopt(found))));
  }

  private void store(List<PauseEvent> events) {
    events.forEach(event -> publish(relay.book().apply(event)));
  }

  private void resume(String... names) {
    for (String name : names) {
      store(new PauseDecisions(relay).resume(name, pauses.resume(name, pause)));
    }
  }

  /** Starts some devices without any memory, lets a minute pass, and returns the pause. */
  private PauseView settle(String... fresh) {
    List.of(fresh).forEach(name -> devices.put(name, new FakeDevice(made, name)));
    nanos += Duration.ofMinutes(1).toNanos();
    sent.clear();
    devices.forEach((name, device) -> relay.take(name, device.state(0)));
    while (!network.isEmpty()) {
      network.remove().run();
    }
    return new PauseViews(relay).all(Optional.empty()).get(0);
  }

  @Test
  void itIsStoppedOnlyByEnoughDevicesOwnReceiptsAndKeepsTrying() {
    relay.take(
        "device-2",
        DeviceProtocol.enclose(
            new PauseMessage.Receipt(TestPauses.receipt(made, "device-1", pause.id(), false))));

    assertThat(settle("device-1").state()).isEqualTo(PauseView.PAUSING);
    assertThat(settle("device-2").state()).isEqualTo(PauseView.STOPPED);
    assertThat(settle("device-3").missing()).isEmpty();
    settle();
    assertThat(sent).containsOnly(new PauseMessage.AskPauses());
  }

  @Test
  void aRestoredDeviceGetsThePauseOfARevokedCardAndLaterItsEnd() {
    settle("device-1", "device-2", "device-3");
    people.take(ring, RingChange.of(ring).revoke("cy"));

    settle("device-3");
    assertThat(sent)
        .anyMatch(one -> one instanceof PauseMessage.Hold hold && !hold.voucher().isEmpty());
    resume("ada", "bo");
    settle();
    settle("device-3");
    assertThat(sent).anyMatch(PauseMessage.End.class::isInstance);
  }

  @Test
  void aRestoredCoordinatorLearnsThePauseFromTheDevices() {
    settle("device-1");
    startWithEmptyJournal();
    assertThat(settle("device-2").state()).isEqualTo(PauseView.STOPPED);

    people.take(ring, RingChange.of(ring).revoke("cy"));
    startWithEmptyJournal();
    assertThat(settle().state()).isEqualTo(PauseView.STOPPED);
  }

  @Test
  void oneDevicesWordPausesNothingElseAndCanStillBeEnded() {
    settle("device-1");
    people.take(ring, RingChange.of(ring).revoke("cy"));
    startWithEmptyJournal();

    assertThat(settle("device-2").state()).isEqualTo(PauseView.PAUSING);
    resume("ada");
    assertThat(relay.book().inForce()).isEmpty();
    resume("bo");
    assertThat(settle().state()).isEqualTo(PauseView.RESUMED);
  }

  @Test
  void aDeviceThatMissedTheEndGetsOneFromThePeopleOfToday() {
    settle("device-1", "device-2", "device-3");
    FakeDevice away = devices.remove("device-3");
    resume("ada", "bo");
    people.take(ring, RingChange.of(ring).revoke("bo"));
    devices.put("device-3", away);

    assertThat(settle().state()).isEqualTo(PauseView.PAUSING);
    assertThat(settle().resumedBy()).containsExactly("ada");
    resume("cy");
    assertThat(settle().state()).isEqualTo(PauseView.RESUMED);
  }

  /** The command, the console and the findings offer to resume only a pause that is in force. */
  @Test
  void devicesRestoredWithThePauseAfterAResumerLeftCanBeResumed() {
    settle("device-1", "device-2", "device-3");
    Map<String, FakeDevice> backup = Map.copyOf(devices);
    settle("device-1", "device-2", "device-3");
    resume("ada", "bo");
    assertThat(settle().state()).isEqualTo(PauseView.RESUMED);
    people.take(ring, RingChange.of(ring).revoke("bo"));
    devices.putAll(backup);

    assertThat(settle().state()).isEqualTo(PauseView.STOPPED);
    assertThat(settle().receipts()).hasSize(3);
    resume("cy");
    assertThat(settle().state()).isEqualTo(PauseView.RESUMED);
  }

  private void plant(SignedPause one, String... at) {
    for (String name : at) {
      devices.get(name).answer(DeviceProtocol.enclose(new PauseMessage.Hold(one.text(), "")));
    }
  }

  @Test
  void aForgedPauseIsEnforcedNeitherFromTheJournalNorFromDevices() {
    settle("device-1", "device-2");
    SignedPause real = pauses.ofKey("ada");
    store(List.of(new PauseEvent.Paused(TestPauses.forged(real).text())));
    plant(TestPauses.forged(pauses.ofKey("bo")), "device-1", "device-2");
    settle();

    assertThat(relay.book().inForce()).extracting(SignedPause::text).containsExactly(pause.text());
    store(new PauseDecisions(relay).pause("ada", real.text()));
    assertThat(relay.book().inForce()).extracting(SignedPause::text).contains(real.text());
  }

  @Test
  void forgedPausesHideNoRealOneThatADeviceLists() {
    settle("device-1");
    List<SignedPause> real = IntStream.range(0, 6).mapToObj(i -> pauses.ofKey("cy")).toList();
    real.forEach(one -> plant(one, "device-1"));
    IntStream.range(0, 80).forEach(i -> plant(TestPauses.forged(pauses.ofKey("ada")), "device-1"));
    people.take(ring, RingChange.of(ring).revoke("cy"));
    settle();

    assertThat(relay.entries().keySet()).containsAll(real.stream().map(SignedPause::id).toList());
  }

  @Test
  void aFullListOutdatesNoReceipt() {
    settle("device-1");
    FakeDevice device = devices.remove("device-1");
    settle();
    relay.take("device-1", device.state(0));
    List<String> full =
        Collections.nCopies(
            PauseMessage.Pauses.MAX_LISTED, TestPauses.forged(pauses.ofKey("ada")).text());
    relay.take("device-1", DeviceProtocol.enclose(new PauseMessage.Pauses(full, 0)));

    assertThat(relay.receipts(pause.id(), false)).containsKey("device-1");
    assertThat(sent).contains(new PauseMessage.Hold(pause.text(), ""));
  }

  @Test
  void oneRoundEndsManyPausesAndShowsEachEnd() {
    settle("device-1");
    IntStream.range(0, 40).forEach(i -> plant(TestPauses.forged(pauses.ofKey("ada")), "device-1"));
    settle();
    List<String> ids = List.copyOf(relay.entries().keySet());
    for (String name : List.of("ada", "bo")) {
      String text =
          Resume.of(ring, name, ids, List.of(), List.of(), Instant.now())
              .sign(ring.agent(name).orElseThrow().serial(), people.signer(name));
      PauseBook book = relay.book();
      for (PauseEvent event : new PauseDecisions(relay).resume(name, text)) {
        book = book.apply(event);
      }
      publish(book);
    }
    settle();

    assertThat(new PauseViews(relay).all(Optional.empty()))
        .extracting(PauseView::state)
        .hasSize(41)
        .containsOnly(PauseView.RESUMED);
  }

  @Test
  void aDealerWaitsUntilItIsShownTheNewHoldersReceipt() {
    var holders =
        ReshareOrder.holders(ring.configuration(), ring.key(TestRing.MAIN).orElseThrow().record());
    people.take(ring, RingChange.of(ring).reshare(TestRing.MAIN, 2, holders.subList(0, 2)));
    new TestResharing(made).commit(ring, TestRing.MAIN);
    people.take(ring, RingChange.of(ring).reshare(TestRing.MAIN, 2, holders));
    ReshareOrder order = ReshareOrder.pending(ring, TestRing.MAIN, Instant.now()).orElseThrow();
    List<String> targets = List.of("device-1", "device-2", "device-3");
    SignedPause later = pauses.ofKey("ada");
    store(new PauseDecisions(relay).pause("ada", later.text()));
    List<SignedPause> inForce = List.of(pause, later);
    PauseHandover dealer = new PauseHandover();
    dealer.note(TestPauses.receipt(made, "device-2", pause.id(), false), inForce, ring);
    dealer.note(TestPauses.receipt(made, "device-3", pause.id(), true), inForce, ring);
    assertThat(dealer.whyWait(order, targets, inForce, ring, Instant.now())).isPresent();
    dealer.note(TestPauses.receipt(made, "device-3", pause.id(), false), inForce, ring);
    assertThat(dealer.whyWait(order, targets, inForce, ring, Instant.now()))
        .as("an older pause does not stand for a later one")
        .isPresent();

    settle("device-1", "device-2", "device-3");
    settle();
    for (PauseMessage message : sent) {
      if (message instanceof PauseMessage.Hold hold) {
        dealer.note(hold.voucher(), inForce, ring);
      }
    }
    assertThat(dealer.whyWait(order, targets, inForce, ring, Instant.now())).isEmpty();
  }

  @Test
  void oneCardCannotFillTheJournal() {
    PauseDecisions decide = new PauseDecisions(relay);
    assertThatThrownBy(() ->
            IntStream.range(0, SignedPause.MAX_PER_CARD)
                .forEach(i -> store(decide.pause("cy", pauses.ofKey("cy").text()))))
        .hasMessageStartingWith("quota:pauses");
    assertThatThrownBy(() ->
            IntStream.range(0, 9)
                .forEach(i ->
                    store(
                        decide.resume(
                            "cy",
                            pauses.resume("cy", pause, List.of("%064x".formatted(i)), List.of())))))
        .hasMessageStartingWith("quota:pauses");

    resume("ada");
    assertThat(relay.book().entry(pause).isResumed()).isTrue();
  }

  @Test
  void statusSaysThatAFormerCardsPauseAtOneDeviceHoldsUpNewDevices() {
    settle("device-1");
    people.take(ring, RingChange.of(ring).revoke("cy"));
    startWithEmptyJournal();
    PauseView left = settle("device-2", "device-3");
    assertThat(PauseFindings.of(ring, List.of(left)))
        .singleElement()
        .asString()
        .contains("no new device gets a share", "resume", "--key", TestRing.MAIN);

    resume("ada", "bo");
    settle();
    assertThat(PauseFindings.of(ring, List.of(settle()))).isEmpty();
    assertThat(relay.holders(pause.id())).isEmpty();
  }
}
