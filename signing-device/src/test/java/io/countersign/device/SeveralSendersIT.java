package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.countersign.device.internal.admission.SenderQuota;
import io.countersign.device.internal.server.DeviceQueue;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Probe;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.ServerProtocol.Urgency;
import io.countersign.protocol.wire.Subject;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests that one of several coordinators cannot starve the others. */
class SeveralSendersIT {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final TestRing RING = TestRing.withThreeCoordinators(2, 2);
  private static final String ALICE = "coordinator-1";
  private static final String BOB = "coordinator-2";
  private static final String MALLORY = "coordinator-3";
  private static final DeviceLimits LIMITS = DeviceLimits.DEFAULT;

  private final Clock clock = Clock.systemUTC();
  private final SenderQuota places = new SenderQuota(RING.ring(), "in work");

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  /** Fills the quota with messages of one size, and returns how many fit. */
  private static int fill(SenderQuota places, String sender, long octets) {
    int taken = 0;
    while (places.reasonIfFull(sender, octets, 16, 1000).isEmpty()) {
      places.take(sender, octets);
      taken++;
    }
    return taken;
  }

  @Test
  void oneOfSeveralGetsHalfThePlacesAndTheOthersTheRest() {
    assertThat(fill(places, MALLORY, 1)).isEqualTo(8);
    assertThat(places.reasonIfFull(MALLORY, 1, 16, 1000))
        .contains("has 8 messages of coordinator-3 in work, its limit is 8");
    assertThat(fill(places, ALICE, 1)).isEqualTo(8);
    assertThat(places.reasonIfFull(BOB, 1, 16, 1000))
        .contains("has 16 messages in work, its limit is 16");
    places.freeSlot(MALLORY);
    assertThat(fill(places, BOB, 1)).isEqualTo(1);
  }

  @Test
  void oneOfSeveralGetsHalfTheOctetsOrOneMessage() {
    assertThat(fill(places, MALLORY, 300)).isEqualTo(1);
    assertThat(places.reasonIfFull(MALLORY, 300, 16, 1000))
        .contains("has messages of coordinator-3 of 300 bytes in work, its limit is 500");
    assertThat(fill(places, ALICE, 700)).isEqualTo(1);
    places.freeBytes(ALICE, 700);
    assertThat(fill(places, ALICE, 500)).isEqualTo(1);
  }

  @Test
  void theOnlyOneGetsAll() {
    Ring ring = RING.freshRing();
    RING.take(ring, RingChange.of(ring).revoke(ALICE).revoke(BOB));
    assertThat(fill(new SenderQuota(ring, "in work"), MALLORY, 1)).isEqualTo(16);
  }

  /** A link whose sends never complete. */
  private static final class DeafLink implements DeviceLink {
    @Override
    public void open(Listener told) {}

    @Override
    public CompletionStage<Boolean> send(SealedEnvelope message) {
      return new CompletableFuture<>();
    }

    @Override
    public void close() {}
  }

  @Test
  void theLineToADeviceHasRoomForTheOthers() {
    DeviceQueue line = new DeviceQueue(new DeafLink(), RING.ring(), LIMITS);
    SealedEnvelope large =
        new SealedEnvelope(
            Octets.EMPTY, Octets.EMPTY, 1, 1, 1, Octets.of(new byte[SealedEnvelope.MAX_OCTETS]));
    DeviceQueue.Waiting his =
        new DeviceQueue.Waiting(MALLORY, Urgency.ATTEMPT, Subject.NONE, large);
    int taken = 0;
    while (line.reasonIfFull(his).isEmpty()) {
      line.reserve(his);
      line.add(his);
      line.next();
      taken++;
    }
    assertThat(taken).isEqualTo(6);
    assertThat(line.reasonIfFull(new DeviceQueue.Waiting(ALICE, Urgency.NEW, Subject.NONE, large)))
        .isEmpty();
    line.sent();
    assertThat(line.reasonIfFull(his)).isEmpty();
  }

  @Test
  void theFrontOfADeviceHasRoomForTheOthersAndServesThemInTurn() throws Exception {
    GatedLogStore store = new GatedLogStore();
    store.open();
    DeviceLog log = store.newLog(1, clock);
    List<String> answered = new ArrayList<>();
    TestProbe<CoreMessage> core = KIT.createTestProbe();
    TestProbe<String> sent = KIT.createTestProbe();
    ActorRef<DeviceFront.Message> front = front(log, core, sent);
    EnvelopeSealer his = sealer(MALLORY);
    int share = LIMITS.messagesInWork() / 2;
    for (int i = 1; i <= share + 1; i++) {
      front.tell(new DeviceFront.FromNet(his.seal("device-1", new Probe(i))));
    }
    assertThat(sent.receiveMessage()).isEqualTo(MALLORY);
    front.tell(new DeviceFront.FromNet(sealer(ALICE).seal("device-1", new Probe(1000))));

    for (int i = 0; i < DeviceFront.CORE_MAILBOX_MAX; i++) {
      CoreMessage.Asked asked = core.expectMessageClass(CoreMessage.Asked.class);
      front.tell(new DeviceFront.Taken(asked.from(), asked.bytes()));
    }
    for (int i = 0; i < 2; i++) {
      answered.add(core.expectMessageClass(CoreMessage.Asked.class).from());
    }
    assertThat(answered).contains(ALICE);
    log.close();
  }

  @Test
  void theFrontAddsAndCountsOnlyTheListThatTheSameSenderSent() throws Exception {
    GatedLogStore store = new GatedLogStore();
    store.open();
    TestProbe<CoreMessage> core = KIT.createTestProbe();
    TestProbe<String> sent = KIT.createTestProbe();
    try (DeviceLog log = store.newLog(1, clock)) {
      ActorRef<DeviceFront.Message> front = front(log, core, sent);
      EnvelopeSealer hers = sealer(ALICE);
      Octets list = Octets.of(new byte[64 * 1024]);
      front.tell(new DeviceFront.FromNet(hers.seal("device-1", entry(list, 0))));
      front.tell(new DeviceFront.FromNet(sealer(BOB).seal("device-1", entry(Octets.EMPTY, 1))));
      front.tell(new DeviceFront.FromNet(hers.seal("device-1", entry(Octets.EMPTY, 2))));

      assertThat(core.expectMessageClass(CoreMessage.Asked.class).message())
          .isEqualTo(entry(list, 0));
      CoreMessage.Asked completed = core.expectMessageClass(CoreMessage.Asked.class);
      assertThat(completed.message()).isEqualTo(entry(list, 2));
      assertThat(completed.bytes()).isGreaterThan(list.length());
      assertThat(sent.receiveMessage()).isEqualTo(BOB);
    }
  }

  @Test
  void waitingEntriesCountTheirSharedListOnce() throws Exception {
    GatedLogStore store = new GatedLogStore();
    store.open();
    TestProbe<CoreMessage> core = KIT.createTestProbe();
    try (DeviceLog log = store.newLog(1, clock)) {
      ActorRef<DeviceFront.Message> front = front(log, core, KIT.createTestProbe());
      EnvelopeSealer hers = sealer(ALICE);
      Octets list = Octets.of(new byte[1 << 20]);
      for (int slot = 0; slot < 64; slot++) {
        front.tell(
            new DeviceFront.FromNet(
                hers.seal("device-1", entry(slot == 0 ? list : Octets.EMPTY, slot))));
      }

      long freed = 0;
      for (int slot = 0; slot < 64; slot++) {
        CoreMessage.Asked asked = core.expectMessageClass(CoreMessage.Asked.class);
        freed += asked.bytes();
        front.tell(new DeviceFront.Taken(ALICE, asked.bytes()));
      }
      assertThat(freed / list.length()).isEqualTo(DeviceFront.CORE_MAILBOX_MAX + 1);
    }
  }

  @Test
  void aVetoAndARevocationEnterAFullQueueAndOvertakeIt() throws Exception {
    GatedLogStore store = new GatedLogStore();
    store.open();
    TestProbe<CoreMessage> core = KIT.createTestProbe();
    try (DeviceLog log = store.newLog(1, clock)) {
      ActorRef<DeviceFront.Message> front = front(log, core, KIT.createTestProbe());
      EnvelopeSealer hers = sealer(ALICE);
      Octets id = Octets.of(new byte[32]);
      for (int i = 1; i <= LIMITS.messagesInWork() / 2; i++) {
        front.tell(
            new DeviceFront.FromNet(hers.seal("device-1", new DeviceProtocol.Prove(id, i, id))));
      }
      List<DeviceProtocol> stops =
          List.of(
              new DeviceProtocol.Veto(id, "a.b.c", "d.e.f"),
              new DeviceProtocol.Revoke(id, "g.h.i"));
      stops.forEach(stop -> front.tell(new DeviceFront.FromNet(hers.seal("device-1", stop))));
      core.receiveSeveralMessages(DeviceFront.CORE_MAILBOX_MAX);

      for (DeviceProtocol stop : stops) {
        front.tell(new DeviceFront.Taken(ALICE, 0));
        assertThat(core.expectMessageClass(CoreMessage.Asked.class).message()).isEqualTo(stop);
      }
    }
  }

  private static DeviceProtocol entry(Octets list, int slot) {
    Octets id = Octets.of(new byte[32]);
    var plan = new DeviceProtocol.Plan(1, "parallel", id, 0, 0, List.of(1, 2));
    return new DeviceProtocol.PrepareUse(
        new DeviceProtocol.Prepare(id, "a.b.c", null, plan, id, List.of()),
        new Use("d.e.f", list, slot));
  }

  private ActorRef<DeviceFront.Message> front(
      DeviceLog log, TestProbe<CoreMessage> core, TestProbe<String> sent) {
    DeviceSetup setup =
        new DeviceSetup(
            "device-1",
            RING.ring(),
            RING.identity("device-1"),
            RING.agreement("device-1"),
            Bench.vault(1),
            Bench.SAME_SHARES,
            log,
            (to, message) -> sent.ref().tell(to),
            clock,
            new SecureRandom(),
            LIMITS,
            Gate.ALWAYS,
            next -> {});
    return KIT.spawn(DeviceFront.frontOnly(setup, new InboundBudget(10_000_000), core.ref()));
  }

  private EnvelopeSealer sealer(String party) {
    return new EnvelopeSealer(
        party,
        RING.ring(),
        RING.identity(party)::sign,
        RING.agreement(party),
        clock,
        new SecureRandom());
  }
}
