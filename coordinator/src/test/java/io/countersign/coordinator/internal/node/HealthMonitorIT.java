package io.countersign.coordinator.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.Rings;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.TestLog;
import io.countersign.coordinator.internal.health.ClockWatch;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.coordinator.internal.health.LogHeads;
import io.countersign.coordinator.internal.status.StatusViews;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.HeadStatement;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests probing and the relaying of log heads. */
class HealthMonitorIT {
  private static final ActorTestKit KIT = ActorTestKit.create();

  private final Path folder;
  private final HealthBoard board = new HealthBoard();
  private Optional<CoordinatorSetup> setup = Optional.empty();
  private final TestProbe<SecureChannel.Message> channel = KIT.createTestProbe();
  private final TestProbe<HealthMonitor.Changed> guardian = KIT.createTestProbe();

  HealthMonitorIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @AfterAll
  static void end() {
    KIT.shutdownTestKit();
  }

  @Test
  void hearsOneAnswerToAProbeHoweverManyAreSent() {
    ActorRef<HealthMonitor.Message> monitor = start();

    arrive(monitor, "device-1");
    for (int i = 0; i < 10_000; i++) {
      monitor.tell(answer("device-1", i % 2 == 0 ? "main/add" : "main/mult"));
    }
    arrive(monitor, "device-2");

    guardian.expectMessageClass(HealthMonitor.Changed.class);
    guardian.expectMessageClass(HealthMonitor.Changed.class);
    guardian.expectNoMessage(Duration.ofMillis(100));
    assertThat(board.latest().couldUse("device-1", "main/add")).isTrue();
    assertThat(board.latest().couldUse("device-1", "main/mult")).isFalse();
    assertThat(board.latest().couldUse("device-2", "main/add")).isTrue();
  }

  /** A request that arrived in between saw no usable device, and waits to be woken. */
  @Test
  void reportsKeysThatWentAndCameBackBetweenTwoProbes() {
    ActorRef<HealthMonitor.Message> monitor = start();
    arrive(monitor, "device-1");
    guardian.expectMessageClass(HealthMonitor.Changed.class);
    monitor.tell(new HealthMonitor.Serve());

    monitor.tell(answer(2, "device-1", List.of()));
    monitor.tell(answer(2, "device-1", List.of("main/add")));
    monitor.tell(new HealthMonitor.Serve());

    guardian.expectMessageClass(HealthMonitor.Changed.class);
    assertThat(board.latest().couldUse("device-1", "main/add")).isTrue();
    monitor.tell(new HealthMonitor.Serve());
    guardian.expectNoMessage(Duration.ofMillis(100));
  }

  /** It may have been restored from an old copy, and then it halts instead of answering. */
  @Test
  void aReturningDeviceIsUsedOnlyAfterItHasCheckedItsLog() {
    ActorRef<HealthMonitor.Message> monitor = start();
    monitor.tell(new HealthMonitor.HeadReported("device-1", head("device-1", 7)));

    monitor.tell(answer("device-1", "main/add"));
    arrive(monitor, "device-2");

    awaitSent("device-1", new DeviceProtocol.Heads(List.of(head("device-1", 7))));
    guardian.expectMessageClass(HealthMonitor.Changed.class);
    assertThat(board.latest().devices()).containsOnlyKeys("device-2");

    monitor.tell(new HealthMonitor.HeadReported("device-1", head("device-1", 9)));
    guardian.expectMessageClass(HealthMonitor.Changed.class);
    assertThat(board.latest().couldUse("device-1", "main/add")).isTrue();
  }

  @Test
  void asksADeviceThatHasWorkedForItsHeadWithTheNextProbe() {
    ActorRef<HealthMonitor.Message> monitor = start();
    monitor.tell(new HealthMonitor.HeadReported("device-1", head("device-1", 7)));

    monitor.tell(new HealthMonitor.Heard("device-1"));
    monitor.tell(new HealthMonitor.Serve());

    awaitSent("device-1", new DeviceProtocol.Heads(List.of(head("device-1", 7))));
  }

  private void awaitSent(String to, DeviceProtocol message) {
    List<SecureChannel.Message> _ =
        channel.fishForMessage(
            Duration.ofSeconds(30),
            sent ->
                sent.equals(new SecureChannel.Send(to, message))
                    ? FishingOutcomes.complete()
                    : FishingOutcomes.continueAndIgnore());
  }

  /** Answers a probe and the following request for the device's head. */
  private static void arrive(ActorRef<HealthMonitor.Message> monitor, String device) {
    monitor.tell(answer(device, "main/add"));
    monitor.tell(new HealthMonitor.HeadReported(device, HeadStatement.NONE));
  }

  /** The device may trust parties that this coordinator no longer does, or the reverse (I3). */
  @Test
  void aDeviceThatObeysAnotherRecordIsUsedForNothing() {
    Ring ring = Rings.SMALL.freshRing();
    ActorRef<HealthMonitor.Message> monitor = start(Duration.ofMinutes(1), ring);
    arrive(monitor, "device-1");
    guardian.expectMessageClass(HealthMonitor.Changed.class);
    assertThat(board.latest().couldUse("device-1", "main/add")).isTrue();

    Rings.SMALL.take(ring, RingChange.of(ring).revoke(TestRing.VISITOR));
    arrive(monitor, "device-2");
    guardian.expectMessageClass(HealthMonitor.Changed.class);
    assertThat(board.latest().device("device-2").orElseThrow().reachable()).isTrue();
    assertThat(board.latest().couldUse("device-2", "main/add")).isFalse();
  }

  @Test
  void aRevokedDeviceIsNotThereAtOnce() {
    Ring ring = Rings.SMALL.freshRing();
    ActorRef<HealthMonitor.Message> monitor = start(Duration.ofMinutes(1), ring);
    arrive(monitor, "device-1");
    guardian.expectMessageClass(HealthMonitor.Changed.class);

    Rings.SMALL.take(ring, RingChange.of(ring).revoke("device-1"));
    arrive(monitor, "device-2");
    guardian.expectMessageClass(HealthMonitor.Changed.class);
    assertThat(board.latest().device("device-1").orElseThrow().reachable()).isFalse();
    assertThat(board.latest().couldUse("device-1", "main/add")).isFalse();
  }

  /** A halted node is not used, and the status shows why (I7). */
  @Test
  void whoIsHaltedIsUsedForNothingAndShownWithHisReason() {
    ActorRef<HealthMonitor.Message> monitor = start();
    arrive(monitor, "device-1");
    guardian.expectMessageClass(HealthMonitor.Changed.class);

    String full = "its log cannot be written (No space left on device)";
    monitor.tell(new HealthMonitor.ServerHalted("device-1", full));
    guardian.expectMessageClass(HealthMonitor.Changed.class);
    monitor.tell(
        new HealthMonitor.Answered("device-2", new DeviceProtocol.Halted(1, "device-2", full)));
    monitor.tell(
        new HealthMonitor.Answered("agents-1", new AgentProtocol.AgentHalted(1, "agents-1", full)));
    arrive(monitor, "device-3");
    guardian.expectMessageClass(HealthMonitor.Changed.class);

    Health health = board.latest();
    assertThat(health.couldUse("device-1", "main/add")).isFalse();
    StatusView status =
        new StatusViews(setup.orElseThrow(), Clock.systemUTC()).of(health, 0, List.of());
    assertThat(status.devices())
        .extracting(StatusView.DeviceView::state)
        .startsWith("halted", "halted", "up");
    assertThat(status.devices().get(1).reason()).isEqualTo(full);
    assertThat(status.agents())
        .filteredOn(agent -> agent.node().equals("agents-1"))
        .isNotEmpty()
        .allMatch(agent -> agent.state().equals("halted") && agent.reason().equals(full));
  }

  /** A coordinator that was paused or overloaded could not receive replies meanwhile. */
  @Test
  void itsOwnDelayIsNobodysSilence() {
    ActorTestKit kit = ActorTestKit.create(ManualTime.config());
    try {
      ManualTime time = ManualTime.get(kit.system());
      AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
      Duration interval = Duration.ofSeconds(10);
      ActorRef<HealthMonitor.Message> monitor = start(kit, now::get, interval, Rings.SMALL.ring());
      arrive(monitor, "device-1");
      guardian.expectMessageClass(HealthMonitor.Changed.class);

      now.updateAndGet(then -> then.plus(Duration.ofMinutes(10)));
      time.timePasses(interval);
      arrive(monitor, "device-2");
      guardian.expectMessageClass(HealthMonitor.Changed.class);
      Health.Device forgiven = board.latest().device("device-1").orElseThrow();
      assertThat(forgiven.reachable()).isTrue();
      assertThat(forgiven.lastAnswer()).as("it did not answer since").isEqualTo(Instant.EPOCH);

      for (int i = 0; i < 8; i++) { // A minute of silence, with every tick on time.
        now.updateAndGet(then -> then.plus(interval));
        time.timePasses(interval);
        awaitProbe(i + 3); // Otherwise the time that passes meanwhile would count as a stall.
      }
      guardian.expectMessageClass(HealthMonitor.Changed.class);
      assertThat(board.latest().device("device-1").orElseThrow().reachable()).isFalse();
    } finally {
      kit.shutdownTestKit();
    }
  }

  private void awaitProbe(long id) {
    List<SecureChannel.Message> _ =
        channel.fishForMessage(
            Duration.ofSeconds(30),
            sent ->
                sent instanceof SecureChannel.Send send
                        && send.message() instanceof DeviceProtocol.Probe probe
                        && probe.id() == id
                    ? FishingOutcomes.complete()
                    : FishingOutcomes.continueAndIgnore());
  }

  @Test
  void whoIsRevokedIsNotProbed() {
    Ring ring = Rings.SMALL.freshRing();
    Rings.SMALL.take(ring, RingChange.of(ring).revoke("device-2").revoke("agents-2"));
    start(Duration.ofMillis(2), ring);

    assertThat(channel.receiveSeveralMessages(40))
        .extracting(message -> ((SecureChannel.Send) message).to())
        .contains("device-1", "agents-3")
        .doesNotContain("device-2", "agents-2");
  }

  /** Starts a monitor that has sent its first probe; the second is a minute away. */
  private ActorRef<HealthMonitor.Message> start() {
    return start(Duration.ofMinutes(1));
  }

  private ActorRef<HealthMonitor.Message> start(Duration probeInterval) {
    return start(probeInterval, Rings.SMALL.ring());
  }

  private ActorRef<HealthMonitor.Message> start(Duration probeInterval, Ring inForce) {
    return start(KIT, Clock.systemUTC(), probeInterval, inForce);
  }

  private ActorRef<HealthMonitor.Message> start(
      ActorTestKit kit, InstantSource monotonicClock, Duration probeInterval, Ring inForce) {
    board.serve();
    CoordinatorLimits d = CoordinatorLimits.defaults();
    Duration minute = Duration.ofMinutes(1);
    CoordinatorLimits limits =
        new CoordinatorLimits(
            d.voteDeadline(),
            d.partialDeadline(),
            d.hopDeadline(),
            probeInterval,
            minute,
            d.askAgainMin(),
            d.askAgainMax(),
            d.retryMin(),
            d.retryMax(),
            d.approvalFlush(),
            d.attemptsBeforeLongPauses(),
            d.attemptsAtOnce(),
            d.openRequests(),
            d.openContentOctets(),
            d.endedKept(),
            d.waitersPerRequest(),
            d.recoveries(),
            d.scheduling());
    TestRing ring = Rings.SMALL;
    CoordinatorSetup made =
        new CoordinatorSetup(
            TestRing.COORDINATOR,
            inForce,
            ring.identity(TestRing.COORDINATOR)::sign,
            ring.agreement(TestRing.COORDINATOR),
            (to, envelope) -> {},
            Clock.systemUTC(),
            new SecureRandom(),
            List::of,
            new TestLog(folder).open(ring),
            limits,
            next -> {},
            false);
    setup = Optional.of(made);
    ActorRef<HealthMonitor.Message> monitor =
        kit.spawn(
            HealthMonitor.create(
                made,
                TestLog.ownLog(made.log()),
                monotonicClock,
                board,
                new ClockWatch(made.name(), made.ring(), made.agreement(), made.clock()),
                channel.getRef(),
                guardian.getRef()));
    channel.expectMessageClass(SecureChannel.Send.class);
    return monitor;
  }

  @Test
  void passesOnWhatANodeSaidOfItsLogToTheOthers() {
    LogHeads heads = new LogHeads(Rings.SMALL.ring(), List.of());
    HeadStatement first = head("device-1", 7);
    HeadStatement agents = head("agents-1", 3);
    heads.reported("device-1", first);
    heads.reported("agents-1", agents);
    heads.reported("device-2", first);
    heads.reported("device-2", new HeadStatement("device-2", 7, first.hash(), first.signature()));
    heads.reported("device-2", HeadStatement.NONE);

    assertThat(heads.forNode("device-1", 1)).containsExactly(first, agents);
    assertThat(heads.forNode("device-2", 1)).containsExactly(agents, first);

    HeadStatement back = head("device-1", 5);
    heads.reported("device-1", back);
    assertThat(heads.forNode("agents-1", 1)).containsExactly(agents, back);
    assertThat(heads.forNode("device-1", 1)).as("its greatest").containsExactly(first, agents);
  }

  @Test
  void tellsANodeTheGreatestOfItsHeadsThatWasRecordedInAnEarlierLife() {
    HeadStatement before = head("device-1", 7);
    LogHeads heads = new LogHeads(Rings.SMALL.ring(), List.of(before));
    assertThat(heads.forNode("device-2", 1)).isEmpty();
    heads.reported("device-1", head("device-1", 5));
    assertThat(heads.forNode("device-1", 1)).containsExactly(before);
  }

  @Test
  void tellsEveryNodeWhatTheOthersSaid() {
    ActorRef<HealthMonitor.Message> monitor = start(Duration.ofMillis(2));
    monitor.tell(new HealthMonitor.HeadReported("device-1", head("device-1", 7)));
    boolean device = false;
    boolean agents = false;
    for (int i = 0; i < 2_000 && !(device && agents); i++) {
      SecureChannel.Send send = channel.expectMessageClass(SecureChannel.Send.class);
      List<HeadStatement> heads = List.of();
      if (send.message() instanceof DeviceProtocol.Heads told) {
        heads = told.heads();
      } else if (send.message() instanceof AgentProtocol.AgentHeads told) {
        heads = told.heads();
      }
      if (send.to().equals("device-1")) {
        assertThat(heads)
            .filteredOn(head -> head.node().equals("device-1"))
            .allMatch(head("device-1", 7)::equals);
      }
      device |=
          send.to().equals("device-2") && heads.contains(head("device-1", 7)) && tellsItsOwn(heads);
      agents |=
          send.to().equals("agents-1") && heads.contains(head("device-1", 7)) && tellsItsOwn(heads);
    }
    assertThat(device && agents).as("both were told").isTrue();
  }

  /** Returns true if the coordinator's own head is among the relayed ones. */
  private static boolean tellsItsOwn(List<HeadStatement> heads) {
    Ring.Party self = Rings.SMALL.ring().party(TestRing.COORDINATOR).orElseThrow();
    return heads.stream().anyMatch(head -> head.saidBy(self));
  }

  private static HeadStatement head(String node, long n) {
    IdentitySigner identity = Rings.SMALL.identity(node);
    return HeadStatement.sign(
        new NodeIdentity(node, identity.publicKey().serial()),
        new LogHead(n, "ab".repeat(32)),
        identity::sign);
  }

  private static HealthMonitor.Answered answer(String device, String key) {
    return answer(1, device, List.of(key));
  }

  private static HealthMonitor.Answered answer(long probe, String device, List<String> keys) {
    return new HealthMonitor.Answered(
        device,
        new DeviceProtocol.DeviceState(
            probe,
            device,
            keys,
            "java",
            false,
            0,
            Rings.SMALL.pin(),
            7,
            Octets.EMPTY,
            0,
            64,
            1,
            -1,
            List.of(),
            List.of()));
  }
}
