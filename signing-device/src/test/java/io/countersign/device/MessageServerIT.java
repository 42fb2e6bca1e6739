package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.countersign.device.internal.server.DeviceQueue;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.LogLimits;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.ServerProtocol;
import io.countersign.protocol.wire.ServerProtocol.Pass;
import io.countersign.protocol.wire.ServerProtocol.ServerState;
import io.countersign.protocol.wire.ServerProtocol.TurnedAway;
import io.countersign.protocol.wire.ServerProtocol.Urgency;
import io.countersign.protocol.wire.Subject;
import io.countersign.protocol.wire.WireMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a message server between a scripted coordinator and a scripted device. */
class MessageServerIT {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final TestRing RING = TestRing.split(2, 3);
  private static final String SERVER = TestRing.server(1);
  private static final String DEVICE = "device-1";
  private static final String COORDINATOR = TestRing.COORDINATOR;
  private static final Octets REQUEST = Octets.of(new byte[32]);
  private static final long TIMEOUT_MILLIS = 20_000;

  private final Path folder;
  private final Clock clock = Clock.systemUTC();
  private final EnvelopeSealer sealer = sealer(COORDINATOR);
  private final EnvelopeOpener opener =
      new EnvelopeOpener(
          COORDINATOR,
          RING.ring(),
          Set.of(Role.MESSAGE_SERVER),
          RING.agreement(COORDINATOR),
          clock);
  private final BlockingQueue<SealedEnvelope> toCoordinator = new LinkedBlockingQueue<>();
  private final Link link = new Link();
  private Optional<ActorRef<SealedEnvelope>> server = Optional.empty();

  /** A link whose sends complete when the test says so. */
  private static final class Link implements DeviceLink {
    private final BlockingQueue<SealedEnvelope> sent = new LinkedBlockingQueue<>();
    private final BlockingQueue<CompletableFuture<Boolean>> untaken = new LinkedBlockingQueue<>();
    private final CompletableFuture<Listener> listener = new CompletableFuture<>();
    private volatile boolean slow;

    @Override
    public void open(Listener told) {
      listener.complete(told);
      told.linked(true);
    }

    @Override
    public CompletionStage<Boolean> send(SealedEnvelope message) {
      sent.add(message);
      if (!slow) {
        return CompletableFuture.completedFuture(true);
      }
      CompletableFuture<Boolean> taken = new CompletableFuture<>();
      untaken.add(taken);
      return taken;
    }

    @Override
    public void close() {}
  }

  MessageServerIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @BeforeEach
  void start() throws IOException {
    start(
        NodeLog.create(
            folder.resolve("log"), DeviceLog.owner(SERVER, RING.identity(SERVER)), clock));
  }

  private void start(NodeLog log) {
    start(log, RING.ring(), next -> {});
  }

  private void start(NodeLog log, Ring ring, RecordTaker.Keeper records) {
    LockOutPolicy strict =
        new LockOutPolicy(3, Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ofMinutes(1));
    server =
        Optional.of(
            KIT.spawn(
                MessageServer.create(
                    new MessageServerSetup(
                        SERVER,
                        ring,
                        RING.identity(SERVER),
                        RING.agreement(SERVER),
                        log,
                        link,
                        (to, message) -> toCoordinator.add(message),
                        clock,
                        new SecureRandom(),
                        DeviceLimits.DEFAULT.with(strict),
                        records,
                        new LockOutMemory()))));
  }

  @AfterEach
  void stop() {
    server.ifPresent(running -> KIT.stop(running, Duration.ofSeconds(10)));
    server = Optional.empty();
  }

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  @Test
  void aVetoPassesAFullQueueAndTheAttemptsBeforeItAreTurnedAway() throws Exception {
    link.slow = true;
    int most = DeviceLimits.DEFAULT.messagesInWork();
    for (int attempt = 1; attempt < most; attempt++) {
      pass(prove(attempt), inner(prove(attempt)));
    }
    DeviceProtocol probe = new DeviceProtocol.Probe(1);
    SealedEnvelope kept = inner(probe);
    pass(probe, kept);
    assertThat(receive(ServerState.class).waiting()).isEqualTo(most);
    DeviceProtocol veto = new DeviceProtocol.Veto(REQUEST, "a.b.c", "d.e.f");
    SealedEnvelope stop = inner(veto);
    pass(veto, stop);

    for (int attempt = 2; attempt < most; attempt++) {
      assertThat(receive(TurnedAway.class).attempt()).isEqualTo(attempt);
    }
    link.slow = false;
    link.sent.clear();
    link.untaken.remove().complete(true);
    assertThat(link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(kept);
    assertThat(link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(stop);
    pass(probe, inner(probe));
    assertThat(receive(ServerState.class).waiting()).isLessThanOrEqualTo(2);
  }

  @Test
  void appliesARangeInOrderAndSkipsTheRecordsThatItHas() throws Exception {
    Ring ahead = RING.freshRing();
    List<String> records = new ArrayList<>();
    for (String name : List.of(TestRing.VISITOR, "agent-1-1", "agent-1-2")) {
      String record = RING.next(ahead, RingChange.of(ahead).revoke(name));
      ahead.take(ahead.next(record));
      records.add(record);
    }
    Ring own = RING.freshRing();
    own.take(own.next(records.get(0)));
    BlockingQueue<String> kept = new LinkedBlockingQueue<>();
    stop();
    start(
        NodeLog.create(
            folder.resolve("other"), DeviceLog.owner(SERVER, RING.identity(SERVER)), clock),
        own,
        next -> kept.add(next.text()));

    server
        .orElseThrow()
        .tell(sealer.seal(SERVER, new ServerProtocol.ServerNextRecords(1, records)));

    assertThat(kept.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(records.get(1));
    assertThat(kept.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(records.get(2));
  }

  @Test
  void aRouteAdmitsOneHopFromThePreviousSignerOnly() throws Exception {
    var route = new DeviceProtocol.RouteHop(REQUEST, 1, "device-2", "");
    var hop = new DeviceProtocol.SignHop(REQUEST, 1, REQUEST, List.of(), List.of());
    EnvelopeSealer neighbour = sealer(TestRing.server(2));
    SealedEnvelope routed = inner(route);
    SealedEnvelope passed = sealer("device-2").seal(DEVICE, hop);
    SealedEnvelope last = inner(prove(1));

    tell(neighbour.seal(SERVER, Pass.of(hop, passed)));
    tell(sealer.seal(SERVER, new ServerProtocol.PassRoute(route, Pass.of(route, routed))));
    tell(
        sealer(TestRing.server(3))
            .seal(SERVER, Pass.of(hop, sealer("device-3").seal(DEVICE, hop))));
    tell(neighbour.seal(SERVER, Pass.of(hop, passed)));
    tell(neighbour.seal(SERVER, Pass.of(hop, passed)));
    pass(prove(1), last);

    for (SealedEnvelope expected : List.of(routed, passed, last)) {
      assertThat(link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(expected);
    }
  }

  @Test
  void theDeviceSendsItsHopToTheNextSignerAndReportsToTheCoordinator() {
    List<Object> sent = new ArrayList<>();
    HopRelay relay = new HopRelay(RING.ring(), (to, message) -> sent.addAll(List.of(to, message)));
    var earlier = new DeviceProtocol.Hop(2, REQUEST, REQUEST, REQUEST);
    var own = new DeviceProtocol.Hop(1, REQUEST, REQUEST, REQUEST);
    var asked = new DeviceProtocol.SignHop(REQUEST, 1, REQUEST, List.of(), List.of(earlier));
    var signed = new DeviceProtocol.HopSigned(REQUEST, 1, REQUEST, own);
    relay.route(COORDINATOR, new DeviceProtocol.RouteHop(REQUEST, 1, "device-2", "device-3"));

    assertThat(relay.admit("device-3", asked)).isFalse();
    assertThat(relay.admit("device-2", asked)).isTrue();
    relay.answer("device-2", signed);

    assertThat(sent)
        .containsExactly(
            "device-3",
            new DeviceProtocol.SignHop(REQUEST, 1, REQUEST, List.of(), List.of(earlier, own)),
            COORDINATOR,
            new DeviceProtocol.RoutedHop(List.of(earlier), signed, true));
  }

  @Test
  void handsOnAVeto() throws Exception {
    DeviceProtocol veto = new DeviceProtocol.Veto(REQUEST, "a.b.c", "d.e.f");
    SealedEnvelope inner = inner(veto);
    pass(veto, inner);
    assertThat(link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(inner);
  }

  @Test
  void handsOnWhatAListedSenderSentForItsDeviceAndReadsNothingOfIt() throws Exception {
    SealedEnvelope inner = inner(prove(1));
    pass(prove(1), inner);
    assertThat(link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(inner);
  }

  @Test
  void whatGoesInAndOutIsInItsLogBeforeItGoes() throws Exception {
    SealedEnvelope inner = inner(prove(1));
    pass(prove(1), inner);
    assertThat(link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isNotNull();
    link.listener
        .get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .answered(COORDINATOR, inner, new Subject(REQUEST, 1));
    assertThat(toCoordinator.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(inner);
    assertThat(kinds()).contains("node-started", "passed-in", "passed-out");
  }

  @Test
  void handsNothingOnWhileItsLogCannotBeWrittenSaysWhyAndThenBeginsAnew() throws Exception {
    stop();
    GatedLogStore store = new GatedLogStore();
    start(
        NodeLog.create(
            store,
            DeviceLog.owner(SERVER, RING.identity(SERVER)),
            clock,
            LogLimits.SEGMENT_OCTETS));
    ActorRef<SealedEnvelope> running = server.orElseThrow();
    TestProbe<Void> watcher = KIT.createTestProbe();

    store.fail();
    pass(prove(1), inner(prove(1)));
    Optional<String> reason = Optional.empty();
    long end = System.nanoTime() + Duration.ofMillis(TIMEOUT_MILLIS).toNanos();
    while (reason.isEmpty() && System.nanoTime() < end) {
      pass(Urgency.PROBE, inner(new DeviceProtocol.Probe(1)));
      reason =
          receive(ServerProtocol.class) instanceof ServerProtocol.ServerHalted halted
              ? Optional.of(halted.reason())
              : Optional.empty();
    }
    assertThat(reason).contains("its log cannot be written (the disk is full)");
    pass(prove(1), inner(prove(1)));
    ServerProtocol said = receive(ServerProtocol.class);
    while (!(said instanceof TurnedAway)) {
      said = receive(ServerProtocol.class);
    }
    assertThat(((TurnedAway) said).refusal().detail()).contains("forwards nothing");
    assertThat(link.sent).isEmpty();
    assertThat(store.text()).doesNotContain("passed-in");

    store.mend();
    watcher.expectTerminated(running, Duration.ofSeconds(20));
    assertThat(store.text()).contains("node-halted");
  }

  @Test
  void relaysToNobodyButCoordinators() throws Exception {
    SealedEnvelope inner = inner(prove(1));
    DeviceLink.Listener told = link.listener.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    for (String to : List.of("device-2", "agents-1", TestRing.REQUESTER, "nobody")) {
      told.answered(to, inner, new Subject(REQUEST, 1));
    }
    told.answered(COORDINATOR, inner, new Subject(REQUEST, 1));
    assertThat(toCoordinator.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(inner);
    assertThat(toCoordinator).isEmpty();
    assertThat(kinds()).contains("bad-message");
  }

  @Test
  void refusesAnInnerEnvelopeThatIsAnothersOrForAnother() throws Exception {
    SealedEnvelope forAnother = sealer.seal("device-2", prove(1));
    SealedEnvelope ofAnother = sealer("device-2").seal(DEVICE, prove(1));
    SealedEnvelope good = inner(prove(2));
    pass(prove(1), forAnother);
    pass(prove(1), ofAnother);
    pass(prove(2), good);
    assertThat(link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(good);
    assertThat(kinds()).contains("bad-message");
  }

  @Test
  void nobodyButACoordinatorIsAdmitted() throws Exception {
    SealedEnvelope inner = sealer("agents-1").seal(DEVICE, prove(1));
    tell(sealer("agents-1").seal(SERVER, Pass.of(prove(1), inner)));
    SealedEnvelope good = inner(prove(2));
    pass(prove(2), good);
    assertThat(link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(good);
  }

  @Test
  void whatIsRepeatedIsHandedOnOnce() throws Exception {
    SealedEnvelope outer = sealer.seal(SERVER, Pass.of(prove(1), inner(prove(1))));
    tell(outer);
    tell(outer);
    SealedEnvelope good = inner(prove(2));
    pass(prove(2), good);
    assertThat(link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isNotNull();
    assertThat(link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(good);
  }

  @Test
  void locksOutWhoFailsUnderHisOwnKeyAgainAndAgainButAnswersHisProbes() throws Exception {
    for (int i = 0; i < 3; i++) {
      pass(prove(1), sealer.seal("device-2", prove(1)));
    }
    pass(prove(2), inner(prove(2)));
    TurnedAway away = receive(TurnedAway.class);
    assertThat(away.refusal().code()).isEqualTo(Refusal.Code.BUSY);
    assertThat(away.refusal().check()).isEqualTo("sender:locked-out");
    assertThat(away.request()).isEqualTo(REQUEST);
    assertThat(link.sent).isEmpty();

    pass(new DeviceProtocol.Probe(1), inner(new DeviceProtocol.Probe(1)));
    assertThat(link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isNotNull();
    assertThat(receive(ServerState.class).lockedOut())
        .singleElement()
        .matches(out -> out.sender().equals(COORDINATOR));
  }

  @Test
  void turnsNewAttemptsAwayFirstAndProbesLast() throws Exception {
    link.slow = true;
    int most = DeviceLimits.DEFAULT.messagesInWork();
    for (int i = 0; i < most - most / 4; i++) {
      pass(Urgency.NEW, inner(prove(1)));
    }
    pass(Urgency.NEW, inner(prove(1)));
    assertThat(receive(TurnedAway.class).refusal().check()).isEqualTo("busy");
    for (int i = 0; i < most / 4; i++) {
      pass(Urgency.ATTEMPT, inner(prove(1)));
    }
    pass(Urgency.ATTEMPT, inner(prove(1)));
    assertThat(receive(TurnedAway.class).refusal().check()).isEqualTo("busy");
    pass(Urgency.PROBE, inner(new DeviceProtocol.Probe(1)));
    assertThat(receive(ServerState.class).waiting()).isGreaterThan(most);
  }

  @Test
  void aLockedOutSenderPassesNothingThatIsNoProbeUnderThatName() throws Exception {
    for (int i = 0; i < 3; i++) {
      pass(prove(1), sealer.seal("device-2", prove(1)));
    }
    link.slow = true;
    pass(Urgency.PROBE, inner(new DeviceProtocol.NextRecord("x".repeat(12 * 1024))));
    assertThat(receive(TurnedAway.class).refusal().check()).isEqualTo("sender:locked-out");
    for (int i = 0; i < DeviceQueue.PROBES_MAX; i++) {
      pass(Urgency.PROBE, inner(prove(1)));
      assertThat(receive(ServerState.class).waiting()).isEqualTo(i + 1);
    }
    pass(Urgency.PROBE, inner(prove(1)));
    assertThat(receive(TurnedAway.class).refusal().check()).isEqualTo("sender:locked-out");
    link.untaken.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).complete(true);
    link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    assertThat(link.sent.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).as("the next").isNotNull();
    pass(Urgency.PROBE, inner(prove(1)));
    assertThat(receive(ServerState.class).waiting()).isEqualTo(DeviceQueue.PROBES_MAX);
  }

  @Test
  void theMostHeadsInOneMessageAreAProbe() {
    HeadStatement longest =
        new HeadStatement("n".repeat(32), Long.MAX_VALUE, REQUEST, Octets.of(new byte[64]));
    SealedEnvelope most =
        inner(new DeviceProtocol.Heads(Collections.nCopies(HeadStatement.MOST, longest)));
    assertThat(most.length()).isBetween(10_000, DeviceQueue.PROBE_BYTES_MAX);
  }

  @Test
  void theFormOfAPassIsChecked() {
    for (int length : new int[] {1, 31, 33}) {
      Octets request = Octets.of(new byte[length]);
      org.assertj.core.api.Assertions.assertThatThrownBy(
              () -> new Pass(request, 1, Urgency.NEW, Octets.EMPTY))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThat(ServerProtocol.Urgency.of(prove(1))).isEqualTo(Urgency.ATTEMPT);
  }

  private static DeviceProtocol.Prove prove(int attempt) {
    return new DeviceProtocol.Prove(REQUEST, attempt, REQUEST);
  }

  private SealedEnvelope inner(DeviceProtocol message) {
    return sealer.seal(DEVICE, message);
  }

  private void pass(DeviceProtocol message, SealedEnvelope inner) {
    tell(sealer.seal(SERVER, Pass.of(message, inner)));
  }

  private void pass(Urgency urgency, SealedEnvelope inner) {
    Pass of = Pass.of(prove(1), inner);
    tell(sealer.seal(SERVER, new Pass(of.request(), of.attempt(), urgency, of.envelope())));
  }

  private void tell(SealedEnvelope outer) {
    server.orElseThrow().tell(outer);
  }

  private <T extends WireMessage> T receive(Class<T> wanted) throws InterruptedException {
    SealedEnvelope sealed = toCoordinator.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    assertThat(sealed).as("something of the message server").isNotNull();
    return wanted.cast(opener.open(sealed).message());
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

  /** Stops the server and reads its log. */
  private List<String> kinds() throws IOException {
    stop();
    List<String> kinds = new ArrayList<>();
    NodeLog.open(
            folder.resolve("log"),
            DeviceLog.owner(SERVER, RING.identity(SERVER)),
            clock,
            (LogRecord record) -> kinds.add(record.kind()))
        .close();
    return kinds;
  }
}
