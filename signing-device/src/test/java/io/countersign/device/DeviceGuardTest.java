package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.countersign.device.internal.core.Job;
import io.countersign.device.internal.guard.AlarmBoard;
import io.countersign.device.internal.guard.BuildGate;
import io.countersign.device.internal.guard.GuardGate;
import io.countersign.device.internal.guard.GuardMessage;
import io.countersign.device.internal.guard.SoftwareMismatches;
import io.countersign.device.internal.guard.ThreatCounter;
import io.countersign.device.internal.log.EventReader;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.internal.token.TokenException;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SatellitePolicy;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.guard.Beat;
import io.countersign.protocol.guard.BeatOpener;
import io.countersign.protocol.guard.BeatRefused;
import io.countersign.protocol.guard.BeatSealer;
import io.countersign.protocol.guard.Heartbeat;
import io.countersign.protocol.guard.Mark;
import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.guard.SatelliteAsker;
import io.countersign.protocol.guard.SatelliteResponder;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.LogStore;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.HeadStatement;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the guard actor (I5) with one heartbeat source and manually advanced clocks. */
class DeviceGuardTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Octets SOFTWARE = Octets.of(new byte[32]);
  private static final String SOURCE = TestRing.VISITOR;
  private static final String SATELLITE = "agents-2";
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final AtomicReference<Reading> clock =
      new AtomicReference<>(new Reading(Duration.ofHours(1), "boot-1", START));
  private final List<Mark> marks = new CopyOnWriteArrayList<>();
  private final AtomicReference<IOException> diskFault = new AtomicReference<>();
  private final AtomicReference<IOException> destroyFault = new AtomicReference<>();
  private final AtomicReference<CountDownLatch> hang = new AtomicReference<>(new CountDownLatch(0));
  private final AtomicReference<CountDownLatch> clockHang =
      new AtomicReference<>(new CountDownLatch(0));
  private final AtomicReference<CountDownLatch> marksHang =
      new AtomicReference<>(new CountDownLatch(0));

  /** Number of clock reads that the guard has started. */
  private final AtomicInteger readsBegun = new AtomicInteger();

  /** Actions to run inside the guard's next clock reads, one per read. */
  private final Queue<Runnable> onClockRead = new ConcurrentLinkedQueue<>();

  private final AtomicInteger destroyed = new AtomicInteger();
  private final AtomicInteger tokenFailures = new AtomicInteger();
  private final AtomicReference<ExecutorService> markThread = new AtomicReference<>();
  private volatile boolean portTaken;
  private volatile List<String> onlyRemoved = List.of();
  private final AtomicReference<Consumer<byte[]>> sink = new AtomicReference<>();
  private final ShareVault vault = ShareVault.closed(Bench.ENGINE);
  private final List<Alarm> alarms = new CopyOnWriteArrayList<>();
  private GuardGate gate = new GuardGate(clock::get, new AlarmBoard(alarms::add));
  private final TestProbe<Object> probe = KIT.createTestProbe();
  private static final Octets OTHER_SOFTWARE = Octets.of(new byte[32]).sha256();

  private final BeatSealer sealer = sealer(1);
  private final Path folder;
  private DeviceLog log;
  private boolean opened = true;
  private Ring ring = Bench.RING;
  private List<ThreatRule> threats = ThreatRule.DEFAULT;
  private Optional<SatelliteSetup> satellites = Optional.empty();
  private Duration eraseAfter = Duration.ofSeconds(20);

  /** Number of completed clock reads: at least one per message, and two per second. */
  private final AtomicInteger reads = new AtomicInteger();

  @AfterAll
  static void end() {
    KIT.shutdownTestKit();
  }

  DeviceGuardTest(@TempDir Path temporary) throws IOException {
    folder = temporary.resolve("log");
    DeviceLog.create(folder, Bench.device(1), Bench.identity(1), wall());
    log =
        DeviceLog.open(
            hanging(FileLogStore.open(folder)), Bench.device(1), Bench.identity(1), wall());
    marks.add(Mark.of(clock.get(), Duration.ZERO, Map.of(), false));
  }

  @AfterEach
  void close() throws IOException {
    if (opened) {
      log.close();
    }
    sealer.close();
    vault.close();
  }

  /** Wraps a log store so that it blocks until {@link #hang} is counted down. */
  private LogStore hanging(LogStore disk) {
    return (LogStore)
        Proxy.newProxyInstance(
            LogStore.class.getClassLoader(),
            new Class<?>[] {LogStore.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("sync")) {
                hanging(hang);
              }
              try {
                return method.invoke(disk, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private static Clock wall() {
    return Clock.fixed(START, ZoneOffset.UTC);
  }

  private static DerivedKey pair() {
    return DerivedKey.of(new byte[32]);
  }

  private static BeatSealer sealer(int life) {
    return sealer(life, SOFTWARE);
  }

  private static BeatSealer sealer(int life, Octets software) {
    IdentitySigner identity = Bench.TEST_RING.identity(SOURCE);
    byte[] octets = new byte[16];
    octets[0] = (byte) life;
    BeatSealer made =
        new BeatSealer(
            SOURCE,
            Bench.RING.party(SOURCE).orElseThrow().serial(),
            Octets.of(octets),
            Bench.RING.sequence(),
            software,
            identity::sign);
    made.add(Bench.device(1), pair());
    return made;
  }

  private ActorRef<GuardMessage> guard() {
    return guard(KIT);
  }

  private ActorRef<GuardMessage> guard(ActorTestKit kit) {
    BeatOpener opener = new BeatOpener(Bench.device(1));
    opener.add(Bench.RING.party(SOURCE).orElseThrow(), pair());
    HeartbeatPolicy policy =
        new HeartbeatPolicy(1, List.of(SOURCE), Duration.ofSeconds(5), eraseAfter);
    GuardSetup setup =
        new GuardSetup(
            Bench.device(1),
            ring,
            new Heartbeat(policy, SOFTWARE),
            opener,
            () -> {
              readsBegun.incrementAndGet();
              hanging(clockHang);
              Optional.ofNullable(onClockRead.poll()).ifPresent(Runnable::run);
              reads.incrementAndGet();
              return clock.get();
            },
            store(),
            vault,
            () -> {
              if (tokenFailures.getAndDecrement() > 0) {
                throw new UncheckedIOException(new TokenException(TokenProblem.ABSENT, "gone"));
              }
              return Bench.vault(1, ring);
            },
            log,
            this::destroy,
            to -> {
              if (portTaken) {
                throw new BindException("Address already in use");
              }
              sink.set(to);
              return () -> sink.compareAndSet(to, null);
            },
            threats,
            satellites,
            alarms::add);
    return kit.spawn(DeviceGuard.create(setup, gate));
  }

  private List<String> destroy() throws IOException {
    destroyed.incrementAndGet();
    IOException fault = destroyFault.get();
    if (fault != null) {
      throw fault;
    }
    return onlyRemoved;
  }

  private static void hanging(AtomicReference<CountDownLatch> until) {
    try {
      until.get().await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private MarkStore store() {
    return new MarkStore() {
      @Override
      public ExecutorService thread() {
        markThread.set(MarkStore.super.thread());
        return markThread.get();
      }

      @Override
      public Mark read() {
        return marks.get(marks.size() - 1);
      }

      @Override
      public void save(Mark mark) throws IOException {
        hanging(marksHang);
        IOException fault = diskFault.get();
        if (fault != null) {
          throw fault;
        }
        marks.add(mark);
      }
    };
  }

  private void pass(Duration time) {
    clock.updateAndGet(
        now -> new Reading(now.boot().plus(time), now.bootId(), now.wall().plus(time)));
  }

  /** Lets a second pass, and waits until the guard has looked at the clock. */
  private void runASecond(ActorRef<GuardMessage> guard) {
    awaitMarkWritten(guard);
    pass(Duration.ofSeconds(1));
    tick(guard);
  }

  /**
   * Waits until the guard knows the result of the running write, unless the test hangs the disk.
   * Otherwise the clock could outrun the write, which the guard would take for a failure.
   */
  private void awaitMarkWritten(ActorRef<GuardMessage> guard) {
    ExecutorService disk = markThread.get();
    if (disk != null && marksHang.get().getCount() == 0) {
      try {
        CompletableFuture.runAsync(() -> {}, disk).join();
      } catch (RejectedExecutionException ended) {
        return;
      }
      tick(guard);
    }
  }

  private void tick(ActorRef<GuardMessage> guard) {
    int before = reads.get();
    for (int tick = 0; tick < 5; tick++) {
      guard.tell(new GuardMessage.Ticked());
    }
    probe.awaitAssert(
        Duration.ofSeconds(30),
        Duration.ofMillis(1),
        () -> assertThat(reads.get() > before + 4 || destroyed.get() > 0).isTrue());
  }

  private void runUntilErased(ActorRef<GuardMessage> guard) {
    for (long left = 2 * eraseAfter.toSeconds(); left > 0 && destroyed.get() == 0; left--) {
      runASecond(guard);
    }
  }

  /** Saves the mark of a device that has run for this long without heartbeats. */
  private void leaveMark(Duration silence) {
    marks.add(Mark.of(clock.get(), silence, Map.of(SOURCE, 1L), false));
  }

  /** Sends a heartbeat to the listening guard, or to the next one once it listens. */
  private void beat() {
    awaitListening();
    sink.get()
        .accept(sealer.beat(Bench.device(1), Beat.Kind.SIGNED, clock.get().wall().toEpochMilli()));
  }

  private void awaitListening() {
    await(() -> assertThat(sink.get()).isNotNull());
  }

  private void await(Runnable assertion) {
    probe.awaitAssert(
        probe.getRemainingOrDefault(),
        Duration.ofMillis(5),
        () -> {
          assertion.run();
          return null;
        });
  }

  private void awaitArmed() {
    await(() -> assertThat(gate.isOpen()).isTrue());
    assertThat(vault.ready()).contains("main/add", "main/mult");
  }

  private List<String> kinds() throws IOException {
    return records().stream().map(LogRecord::kind).toList();
  }

  private List<LogRecord> records() throws IOException {
    opened = false;
    log.close();
    List<LogRecord> records = new ArrayList<>();
    NodeLog.open(folder, DeviceLog.owner(Bench.device(1), Bench.identity(1)), wall(), records::add)
        .close();
    // The guard's log entries must not prevent a restart of the device.
    assertThat(records).allSatisfy(record -> assertThat(EventReader.read(record)).isEmpty());
    return records;
  }

  @Test
  void anArmingWaitsForTheTokenAndIsLoggedOnce() throws IOException {
    tokenFailures.set(1);
    ActorRef<GuardMessage> guard = guard();
    beat();
    probe.awaitAssert(Duration.ofSeconds(30), () -> assertThat(gate.isOpen()).isTrue());
    KIT.stop(guard);
    assertThat(destroyed).hasValue(0);
    assertThat(kinds()).containsExactly("node-guard-armed");
  }

  @Test
  void armsDisarmsAndArmsAgain() throws IOException {
    ActorRef<GuardMessage> guard = guard();
    assertThat(gate.isOpen()).isFalse();
    assertThat(vault.ready()).isEmpty();
    beat();
    awaitArmed();
    pass(Duration.ofSeconds(5));
    assertThat(gate.isOpen()).as("by the clock, before the guard has run").isFalse();
    await(() -> assertThat(vault.ready()).isEmpty());
    beat();
    awaitArmed();
    KIT.stop(guard);
    assertThat(gate.isOpen()).as("no guard, no vault").isFalse();
    assertThat(vault.ready()).isEmpty();
    assertThat(kinds())
        .containsExactly("node-guard-armed", "node-guard-disarmed", "threat", "node-guard-armed");
  }

  /**
   * Monitoring sees the time since enough sources were heard, whether or not the device is armed.
   */
  @Test
  void saysHowLongItWasWithoutEnoughSources() {
    ActorRef<GuardMessage> guard = guard();
    pass(Duration.ofSeconds(1));
    beat();
    awaitArmed();
    assertThat(gate.silentMillis()).isZero();
    pass(Duration.ofSeconds(9));
    await(() -> assertThat(vault.ready()).isEmpty());
    assertThat(gate.silentMillis()).isEqualTo(9000);
    assertThat(gate.sources()).containsExactly(new DeviceProtocol.SourceSilence(SOURCE, 9000));
    KIT.stop(guard);
  }

  @Test
  void destroysEverythingPastTheSecondLimitAndStaysDead() throws IOException {
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    runUntilErased(guard);
    probe.expectTerminated(guard);
    assertThat(gate.isOpen()).isFalse();
    assertThat(vault.ready()).isEmpty();
    assertThat(destroyed).hasValue(1);
    assertThat(marks.get(marks.size() - 1).erased()).isTrue();
    ActorRef<GuardMessage> again = guard();
    probe.expectTerminated(again);
    assertThat(destroyed).as("what was interrupted is done again").hasValue(2);
    assertThat(kinds())
        .containsExactly(
            "node-guard-armed",
            "node-guard-disarmed",
            "threat",
            "node-guard-erased",
            "node-guard-erased");
  }

  private static GuardPolicy policy(int disarmSeconds, int eraseSeconds) {
    return GuardPolicy.of(
        Bench.device(1),
        new HeartbeatPolicy(
            1,
            List.of(SOURCE),
            Duration.ofSeconds(disarmSeconds),
            Duration.ofSeconds(eraseSeconds)));
  }

  /** A configuration change takes effect without a restart (I3). */
  @Test
  void needsToHearWhatTheRecordInForceSays() {
    RingForge forge = new RingForge(Bench.TEST_RING);
    ring = heard(forge, List.of(policy(5, 20)));
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    RingRecord next = RingChange.of(ring).guard(policy(2, 3600)).record(Instant.now());
    ring.take(ring.next(forge.signed(Json.write(next)).text()));
    beatTaken();
    pass(Duration.ofSeconds(2));
    assertThat(gate.isOpen()).isFalse();
    await(() -> assertThat(vault.ready()).isEmpty());
    pass(Duration.ofSeconds(1000));
    beatTaken();
    awaitArmed();
    assertThat(destroyed).hasValue(0);
    KIT.stop(guard);
  }

  @Test
  void aConfigurationChangeDuringATickTakesEffectWithTheNextTick() {
    RingForge forge = new RingForge(Bench.TEST_RING);
    ring = heard(forge, List.of(policy(5, 20)));
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    pass(Duration.ofSeconds(3));
    RingRecord stricter = RingChange.of(ring).guard(policy(2, 3600)).record(Instant.now());
    Ring.Next next = ring.next(forge.signed(Json.write(stricter)).text());

    // An uneventful tick reads the clock once, before it looks at the policy.
    onClockRead.add(() -> ring.take(next));
    onClockRead.add(() -> probe.ref().tell(gate.isOpen()));

    probe.expectMessage(Duration.ofSeconds(20), true);
    await(() -> assertThat(gate.isOpen()).isFalse());
    KIT.stop(guard);
  }

  /** Keys change without a restart, and the shares of a deleted key are destroyed. */
  @Test
  void opensItsSharesAgainWhenTheRingLosesAKey() {
    RingForge forge = new RingForge(Bench.TEST_RING);
    ring = heard(forge, List.of(policy(5, 20)));
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    RingRecord next = RingChange.of(ring).deleteKey(TestRing.MAIN).record(Instant.now());
    ring.take(ring.next(forge.signed(Json.write(next)).text()));

    pass(Duration.ofSeconds(1));

    await(() -> assertThat(vault.ready()).containsExactly("swa/add"));
    assertThat(gate.isOpen()).isTrue();
    KIT.stop(guard);
  }

  /** Returns the test ring with the source listed in the heartbeat role. */
  private static Ring heard(RingForge forge, List<GuardPolicy> guards) {
    return forge.open(
        forge.withGuards(
            parties ->
                parties.stream()
                    .map(p -> p.name().equals(SOURCE) ? inRole(p, Role.HEARTBEAT) : p)
                    .toList(),
            guards));
  }

  private static RingRecord.PartyEntry inRole(RingRecord.PartyEntry p, Role role) {
    return new RingRecord.PartyEntry(
        p.name(),
        role.label(),
        "127.0.0.1:9",
        p.identity(),
        p.agreement(),
        p.tls(),
        p.formerTls(),
        p.revoked());
  }

  @Test
  void whatCouldOnlyBeRemovedIsInTheRecord() throws IOException {
    onlyRemoved = List.of("shares/main-add-0.share: Input/output error");
    leaveMark(Duration.ofSeconds(21));
    probe.expectTerminated(guard());
    assertThat(records())
        .singleElement()
        .satisfies(erased ->
            assertThat(erased.body()).containsEntry("removedOnly", List.copyOf(onlyRemoved)));
  }

  @Test
  void disarmsAndErasesWhileTheSchedulerStandsStill() {
    ActorTestKit still = ActorTestKit.create(ManualTime.config());
    try {
      ActorRef<GuardMessage> guard = guard(still);
      beat();
      awaitArmed();
      pass(Duration.ofSeconds(5));
      await(() -> assertThat(vault.ready()).isEmpty());
      runUntilErased(guard);
      await(() -> assertThat(destroyed).hasValue(1));
    } finally {
      still.shutdownTestKit();
    }
  }

  @Test
  void aDiskThatIsFullPutsTheEndOffAndSavesNothing() throws IOException {
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    destroyFault.set(new IOException("shares: Read-only file system"));
    diskFault.set(new IOException("No space left on device"));
    runUntilErased(guard);
    await(() -> assertThat(destroyed).hasValueGreaterThan(2));
    assertThat(vault.ready()).isEmpty();
    beat();
    destroyFault.set(null);
    int before = destroyed.get();
    await(() -> assertThat(destroyed).hasValueGreaterThan(before + 1));
    assertThat(gate.isOpen()).isFalse();
    diskFault.set(null);
    probe.expectTerminated(guard);
    assertThat(marks.get(marks.size() - 1).erased()).isTrue();
    assertThat(kinds())
        .containsExactly("node-guard-armed", "node-guard-disarmed", "threat", "node-guard-erased");
  }

  @Test
  void aDeviceThatRanTooLongWithoutBeatsIsErasedBeforeItHearsAnybody() {
    leaveMark(Duration.ofSeconds(21));
    probe.expectTerminated(guard());
    assertThat(destroyed).hasValue(1);
    assertThat(vault.ready()).isEmpty();
  }

  @Test
  void aPortThatIsTakenKeepsNoDeviceFromBeingErased() throws IOException {
    portTaken = true;
    probe.expectTerminated(guard());
    assertThat(destroyed).as("it ends, and a supervisor starts it again").hasValue(0);
    leaveMark(Duration.ofSeconds(21));
    probe.expectTerminated(guard());
    assertThat(destroyed).hasValue(1);
    assertThat(kinds()).containsExactly("node-guard-erased");
  }

  @Test
  void aMarkThatCannotBeSavedShutsTheGateUntilItCan() {
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    diskFault.set(new IOException("No space left on device"));
    for (int second = 0; second < 3; second++) {
      pass(Duration.ofSeconds(1));
      beat();
    }
    await(() -> assertThat(gate.isOpen()).isFalse());
    assertThat(gate.isMarked()).isFalse();
    diskFault.set(null);
    pass(Duration.ofSeconds(2));
    beat();
    await(() -> assertThat(gate.isOpen()).isTrue());
    assertThat(gate.isMarked()).isTrue();
    KIT.stop(guard);
  }

  @Test
  void aMarkThatIsNotSavedInTimeShutsTheGateAndHoldsNothingElseUp() {
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    CountDownLatch hanging = new CountDownLatch(1);
    marksHang.set(hanging);
    try {
      for (int second = 0; second < 4; second++) {
        pass(Duration.ofSeconds(1));
        beatTaken();
      }
      await(() -> assertThat(gate.isOpen()).isFalse());
      assertThat(vault.ready()).as("it goes on at once when the disk does").isNotEmpty();
      marksHang.set(new CountDownLatch(0));
      hanging.countDown();
      await(() -> assertThat(gate.isOpen()).isTrue());
      CountDownLatch again = new CountDownLatch(1);
      marksHang.set(again);
      runUntilErased(guard);
      await(() -> assertThat(destroyed).as("whatever the mark does").hasPositiveValue());
      assertThat(vault.ready()).isEmpty();
      marksHang.set(new CountDownLatch(0));
      again.countDown();
      probe.expectTerminated(guard);
    } finally {
      hanging.countDown();
    }
  }

  /** No key is even derived for such a heartbeat, before or after a restart (I8). */
  @Test
  void whatWasHeardBeforeIsRefusedFromItsHeader() throws IOException {
    ActorRef<GuardMessage> guard = guard();
    byte[] heard =
        sealer.beat(Bench.device(1), Beat.Kind.SIGNED, clock.get().wall().toEpochMilli());
    byte[] damaged = heard.clone();
    damaged[damaged.length - 1] ^= 1;
    awaitListening();
    sink.get().accept(heard);
    awaitArmed();
    sink.get().accept(damaged);
    pass(Duration.ofSeconds(2));
    await(() -> assertThat(marks.get(marks.size() - 1).counters()).isNotEmpty());
    await(() -> assertThat(refusals()).isEqualTo(1));
    KIT.stop(guard);
    ActorRef<GuardMessage> again = guard();
    awaitListening();
    sink.get().accept(damaged);
    await(() -> assertThat(refusals()).isEqualTo(2));
    KIT.stop(again);
    assertThat(records().stream().filter(record -> record.kind().equals("node-beats-refused")))
        .hasSize(2)
        .allSatisfy(
            record -> assertThat(record.body().get("counts")).isEqualTo(List.of("beat:replay=1")));
  }

  /** Counts the log entries about rejected heartbeats. */
  private long refusals() {
    try (Stream<Path> inside = Files.list(folder)) {
      long found = 0;
      for (Path file : inside.filter(path -> path.toString().endsWith(".jsonl")).toList()) {
        found +=
            Files.readString(file).lines().filter(l -> l.contains("node-beats-refused")).count();
      }
      return found;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void theMarkGrowsWithTheSilenceSoThatNoRestartResetsIt() {
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    for (int second = 0; second < 12; second++) {
      runASecond(guard);
    }
    await(() ->
        assertThat(marks.get(marks.size() - 1).silence()).isGreaterThan(Duration.ofSeconds(8)));
    KIT.stop(guard);
    ActorRef<GuardMessage> again = guard();
    awaitListening();
    for (int second = 0; second < 15 && destroyed.get() == 0; second++) {
      runASecond(again);
    }
    probe.expectTerminated(again);
    assertThat(destroyed).hasValue(1);
  }

  @Test
  void afterALongStopADeviceArmsAndRaisesAnAlarmEvenWithoutARuleForIt() throws IOException {
    threats = List.of();
    eraseAfter = HeartbeatPolicy.NEVER;
    leaveMark(Duration.ZERO);
    pass(Duration.ofDays(3));
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    pass(Duration.ofHours(23));
    beatTaken();
    awaitArmed();
    KIT.stop(guard);
    assertThat(alarms).extracting(Alarm::event).containsExactly(ThreatEvent.LONG_ABSENCE);
    assertThat(kinds()).startsWith("threat", "node-guard-armed");
  }

  @Test
  void aPausePastEraseAfterErasesNothingAndRaisesAnAlarm() {
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    pass(Duration.ofMinutes(5));
    beatTaken();
    awaitArmed();
    KIT.stop(guard);
    assertThat(destroyed).hasValue(0);
    assertThat(alarms)
        .extracting(Alarm::event)
        .containsExactly(ThreatEvent.MISSING_BEATS, ThreatEvent.LONG_ABSENCE);
  }

  @Test
  void aRuleForALongAbsenceActsBeforeTheDeviceArms() throws IOException {
    Duration hour = Duration.ofHours(1);
    threats =
        List.of(new ThreatRule(ThreatEvent.LONG_ABSENCE, 1, hour, ThreatRule.Action.DISARM, hour));
    leaveMark(Duration.ZERO);
    pass(Duration.ofDays(3));
    ActorRef<GuardMessage> guard = guard();
    beatTaken();
    await(() -> assertThat(written()).contains("long-absence"));
    KIT.stop(guard);
    assertThat(kinds()).doesNotContain("node-guard-armed");
  }

  @Test
  void aDeviceWhoseSourceExpectsOtherSoftwareStaysDisarmedAndKeepsItsShares() {
    ActorRef<GuardMessage> guard = guard();
    awaitListening();
    for (int second = 0; second < 40 && destroyed.get() == 0; second++) {
      sink.get().accept(beat(sealer, OTHER_SOFTWARE));
      runASecond(guard);
    }
    assertThat(destroyed).hasValue(0);
    assertThat(vault.ready()).isEmpty();
    KIT.stop(guard);
  }

  /** A satellite of the test ring that answers each question at once, if it is not mute. */
  private final class Satellite implements SatelliteLink {
    private final SatelliteResponder responder =
        new SatelliteResponder(
            SATELLITE,
            Bench.RING.party(SATELLITE).orElseThrow().serial(),
            Bench.RING.hash(),
            Bench.TEST_RING.identity(SATELLITE)::sign,
            new SecureRandom());
    private final AtomicReference<Consumer<byte[]>> answers = new AtomicReference<>();
    private volatile boolean mute;
    private volatile HeadStatement head = HeadStatement.NONE;
    private volatile byte[] asked = {};
    private volatile boolean on = true;

    private Satellite(boolean eraseWhenOff) {
      responder.add(Bench.RING.party(Bench.device(1)).orElseThrow(), pair());
      SatelliteAsker asker =
          new SatelliteAsker(
              Bench.device(1),
              Bench.RING.party(Bench.device(1)).orElseThrow().serial(),
              Bench.RING.hash(),
              satellite -> false);
      asker.add(Bench.RING.party(SATELLITE).orElseThrow(), pair());
      SatellitePolicy policy =
          new SatellitePolicy(
              1, List.of(SATELLITE), Duration.ofSeconds(3), Duration.ofMillis(100), eraseWhenOff);
      SecureRandom random = new SecureRandom();
      satellites =
          Optional.of(
              new SatelliteSetup(
                  Optional.of(policy),
                  asker,
                  this,
                  () -> {
                    byte[] nonce = new byte[16];
                    random.nextBytes(nonce);
                    return Octets.of(nonce);
                  }));
    }

    @Override
    public Closeable listen(Consumer<byte[]> to) {
      answers.set(to);
      return () -> {};
    }

    @Override
    public void send(String satellite, byte[] question) {
      asked = question;
      try {
        if (!mute) {
          answers.get().accept(responder.answer(responder.open(question), on, 0, head));
        }
      } catch (BeatRefused e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** Advances time in steps, each with a heartbeat and a chance for the guard to poll. */
  private void go(int seconds) {
    for (int second = 0; second < seconds; second++) {
      pass(Duration.ofSeconds(1));
      beat();
      int before = reads.get();
      await(() -> assertThat(reads).hasValueGreaterThan(before + 4));
    }
  }

  @Test
  void withoutItsSatellitesADeviceWithAHeartbeatIsDisarmedAndNeverErased() throws IOException {
    Satellite satellite = new Satellite(true);
    satellite.mute = true;
    ActorRef<GuardMessage> guard = guard();
    beat();
    go(1);
    assertThat(vault.ready()).as("armed by nobody's word").isEmpty();
    assertThat(gate.shut("x").check()).isEqualTo("guard:satellites");
    satellite.mute = false;
    go(1);
    awaitArmed();
    satellite.mute = true;
    pass(Duration.ofSeconds(3));
    assertThat(gate.isOpen()).as("by the clock, before the guard has run").isFalse();
    beat();
    await(() -> assertThat(vault.ready()).isEmpty());
    go(2);
    assertThat(destroyed).hasValue(0);
    satellite.mute = false;
    go(1);
    awaitArmed();
    KIT.stop(guard);
    assertThat(kinds())
        .containsExactly("node-guard-armed", "node-guard-disarmed", "threat", "node-guard-armed");
  }

  private static HeadStatement head(String node, long n) {
    return HeadStatement.sign(
        new NodeIdentity(node, Bench.RING.party(node).orElseThrow().serial()),
        new LogHead(n, "ab".repeat(32)),
        Bench.TEST_RING.identity(node)::sign);
  }

  private void tellHead(long n) {
    sink.get()
        .accept(sealer.head(Bench.device(1), head(SOURCE, n), clock.get().wall().toEpochMilli()));
  }

  /** Returns the current contents of the log. */
  private String written() {
    try {
      return Files.readString(folder.resolve("log-000001.jsonl"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<String> witnessed() throws IOException {
    List<String> all = new ArrayList<>();
    for (LogRecord record : records()) {
      if (record.kind().equals("witness") || record.kind().equals("fork-seen")) {
        all.add(record.kind() + " " + record.text("node") + " " + record.number("n"));
      }
    }
    return all;
  }

  /** Only the device hears them, so otherwise their logs could be truncated unnoticed (I7). */
  @Test
  void recordsWhereTheLogsOfItsSourcesAndSatellitesStand() throws IOException {
    ring = heard(new RingForge(Bench.TEST_RING), List.of());
    Satellite satellite = new Satellite(false);
    satellite.head = head(SATELLITE, 7);
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    tellHead(5);
    await(() -> assertThat(written()).contains(SATELLITE, SOURCE));
    tellHead(3);
    satellite.head = head(SATELLITE, 2);
    pass(Duration.ofSeconds(1));
    await(() -> assertThat(written().split("fork-seen")).hasSize(3));
    KIT.stop(guard);
    assertThat(witnessed())
        .containsExactlyInAnyOrder(
            "witness " + SATELLITE + " 7",
            "fork-seen " + SATELLITE + " 2",
            "witness " + SOURCE + " 5",
            "fork-seen " + SOURCE + " 3");
  }

  @Test
  void aDeviceThatIsSwitchedOffIsDisarmedAtOnceAndErasedWhereThatIsWanted() {
    Satellite satellite = new Satellite(false);
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    satellite.on = false;
    pass(Duration.ofMillis(100));
    await(() -> assertThat(vault.ready()).isEmpty());
    assertThat(gate.isOpen()).isFalse();
    assertThat(destroyed).hasValue(0);
    KIT.stop(guard);

    Satellite deadly = new Satellite(true);
    ActorRef<GuardMessage> again = guard();
    beat();
    awaitArmed();
    deadly.on = false;
    pass(Duration.ofMillis(100));
    probe.expectTerminated(again);
    assertThat(destroyed).hasValue(1);
    assertThat(marks.get(marks.size() - 1).erased()).isTrue();
  }

  @Test
  void aFloodOfTheBeatsPortCostsNoAnswerOfASatellite() throws BeatRefused {
    Satellite satellite = new Satellite(false);
    satellite.mute = true;
    ActorRef<GuardMessage> guard = guard();
    beat();
    await(() -> assertThat(satellite.asked).isNotEmpty());
    byte[] question = satellite.asked;
    CountDownLatch busy = new CountDownLatch(1);
    clockHang.set(busy);
    try {
      int before = readsBegun.get();
      await(() -> assertThat(readsBegun).hasValueGreaterThan(before)); // It hangs.
      for (int i = 0; i < 3_000; i++) {
        sink.get().accept(new byte[] {1});
      }
      SatelliteResponder responder = satellite.responder;
      satellite
          .answers
          .get()
          .accept(responder.answer(responder.open(question), true, 0, HeadStatement.NONE));
    } finally {
      clockHang.set(new CountDownLatch(0));
      busy.countDown();
    }
    awaitArmed();
    KIT.stop(guard);
  }

  private static ThreatRule rule(ThreatRule.Action action) {
    return new ThreatRule(
        ThreatEvent.LOCKED_OUT, 2, Duration.ofSeconds(10), action, Duration.ofMinutes(10));
  }

  /**
   * Sends heartbeats and waits until the guard has processed them. It sends two, because the first
   * one after a timeout only makes the guard notice the timeout.
   */
  private void beatTaken() {
    beat();
    beat();
    int before = reads.get();
    await(() -> assertThat(reads).hasValueGreaterThan(before + 4));
  }

  @Test
  void aThreatDisarmsForAWhileWhateverIsHeardAlsoAcrossARestart() throws IOException {
    threats = List.of(rule(ThreatRule.Action.DISARM));
    eraseAfter = Duration.ofHours(2);
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
    guard.tell(new GuardMessage.Threatened(ThreatEvent.REFUSED));
    pass(Duration.ofSeconds(1));
    beatTaken();
    assertThat(gate.isOpen()).isTrue();
    guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
    await(() -> assertThat(gate.isOpen()).isFalse());
    await(() -> assertThat(vault.ready()).isEmpty());
    pass(Duration.ofMinutes(5));
    beatTaken();
    await(() -> assertThat(marks.get(marks.size() - 1).heldAt(clock.get())).isPositive());
    KIT.stop(guard);
    ActorRef<GuardMessage> again = guard();
    pass(Duration.ofMinutes(4));
    beatTaken();
    assertThat(gate.isOpen()).isFalse();
    assertThat(vault.ready()).isEmpty();
    pass(Duration.ofMinutes(1));
    beatTaken();
    awaitArmed();
    KIT.stop(again);
    assertThat(kinds().stream().filter(kind -> !kind.equals("node-guard-disarmed")))
        .containsExactly("node-guard-armed", "threat", "node-guard-armed");
  }

  /** Fires a rule with a hold of ten minutes, and waits until the guard has carried it out. */
  private void fireHold(ActorRef<GuardMessage> guard) {
    guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
    guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
    await(() -> assertThat(vault.ready()).isEmpty());
  }

  private ActorRef<GuardMessage> armedWithARuleThatHolds() {
    threats = List.of(rule(ThreatRule.Action.DISARM));
    eraseAfter = Duration.ofHours(2);
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    awaitMarkWritten(guard);
    return guard;
  }

  private ActorRef<GuardMessage> restartWithItsLog() throws IOException {
    log.close();
    log = DeviceLog.open(folder, Bench.device(1), Bench.identity(1), wall());
    return guard();
  }

  @Test
  void aHoldThatNeverReachedTheMarkIsRecoveredFromTheLog() throws IOException {
    ActorRef<GuardMessage> guard = armedWithARuleThatHolds();
    diskFault.set(new IOException("the power is cut"));
    fireHold(guard);
    KIT.stop(guard);
    diskFault.set(null);
    threats = List.of();
    pass(Duration.ofMinutes(9));
    guard = restartWithItsLog();
    beatTaken();
    await(() -> assertThat(marks.get(marks.size() - 1).heldAt(clock.get())).hasMinutes(1));
    assertThat(gate.isOpen()).isFalse();
    pass(Duration.ofMinutes(1));
    beatTaken();
    awaitArmed();
    KIT.stop(guard);

    // A hold that has ended stays ended, whatever the date.
    clock.set(new Reading(Duration.ofMinutes(1), "boot-2", START));
    marks.add(Mark.of(clock.get(), Duration.ZERO, Map.of(), false));
    guard = restartWithItsLog();
    beat();
    awaitArmed();
    KIT.stop(guard);
  }

  @Test
  void aStopSavesAHoldThatWaitsBehindAnotherWrite() {
    ActorRef<GuardMessage> guard = armedWithARuleThatHolds();
    CountDownLatch slow = new CountDownLatch(1);
    marksHang.set(slow);
    pass(Duration.ofSeconds(2));
    tick(guard);
    fireHold(guard);
    CompletableFuture<Void> stopped =
        CompletableFuture.runAsync(() -> KIT.stop(guard, Duration.ofSeconds(30)));
    await(() -> assertThat(markThread.get().isShutdown()).isTrue());
    slow.countDown();
    stopped.join();
    assertThat(marks.get(marks.size() - 1).heldAt(clock.get())).hasMinutes(10);
  }

  @Test
  void theAlarmOfAHoldWaitsUntilTheHoldIsSavedOrOverdue() {
    ActorRef<GuardMessage> guard = armedWithARuleThatHolds();
    CountDownLatch slow = new CountDownLatch(1);
    marksHang.set(slow);
    try {
      fireHold(guard);
      tick(guard);
      assertThat(gate.isOpen()).isFalse();
      assertThat(alarms).isEmpty();
      pass(Duration.ofSeconds(2));
      await(() -> assertThat(alarms).hasSize(1));
    } finally {
      slow.countDown();
    }
    KIT.stop(guard);
    assertThat(alarms).hasSize(1);
  }

  @Test
  void noOtherRecordArmsADeviceThatWasHeldWhenItStarted() throws IOException {
    threats = List.of(rule(ThreatRule.Action.RECORD));
    eraseAfter = Duration.ofHours(2);
    marks.add(Mark.of(clock.get(), Duration.ZERO, Map.of(), false).heldFor(Duration.ofMinutes(10)));
    ActorRef<GuardMessage> guard = guard();
    beat();
    guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
    guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
    beatTaken();
    log.append(List.of(LogEntry.of("node-last", Map.of()))).toCompletableFuture().join();
    beatTaken();
    assertThat(gate.isOpen()).isFalse();
    assertThat(vault.ready()).isEmpty();
    pass(Duration.ofMinutes(10));
    beatTaken();
    awaitArmed();
    KIT.stop(guard);
    assertThat(kinds().stream().filter(kind -> !kind.equals("node-guard-disarmed")))
        .containsExactly("threat", "node-last", "node-guard-armed");
  }

  @Test
  void aThreatErasesIfItsRuleSaysSo() throws IOException {
    threats = List.of(rule(ThreatRule.Action.ERASE));
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
    guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
    probe.expectTerminated(guard);
    assertThat(vault.ready()).isEmpty();
    assertThat(destroyed).hasValue(1);
    assertThat(marks.get(marks.size() - 1).erased()).isTrue();
    assertThat(kinds()).contains("node-guard-erased");
  }

  @Test
  void whatPeopleMustKnowIsAlarmedWithItsSeverity() {
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    pass(Duration.ofSeconds(5));
    await(() -> assertThat(alarms).hasSize(1));
    assertThat(alarms.get(0))
        .isEqualTo(
            new Alarm(
                Bench.device(1),
                ThreatEvent.MISSING_BEATS,
                Severity.CRITICAL,
                1,
                Duration.ofMinutes(1),
                "alarm"));
    assertThat(gate.raised())
        .containsExactly(new DeviceProtocol.AlarmCount("missing-beats", "critical", 1));

    runUntilErased(guard);
    probe.expectTerminated(guard);
    assertThat(alarms).hasSize(2);
    assertThat(alarms.get(1).action()).isEqualTo("erase");
    assertThat(alarms.get(1).severity()).isEqualTo(Severity.CRITICAL);
  }

  @Test
  void aRuleThatOnlyRecordsAlarmsNobody() throws IOException {
    threats = List.of(rule(ThreatRule.Action.RECORD));
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
    guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
    beatTaken();
    KIT.stop(guard);
    assertThat(alarms).isEmpty();
    assertThat(kinds()).contains("threat");
  }

  @Test
  void aDisarmingRuleIsCriticalWhateverItsEvent() {
    threats = List.of(rule(ThreatRule.Action.DISARM));
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
    guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
    await(() -> assertThat(alarms).hasSize(1));
    assertThat(alarms.get(0).severity()).isEqualTo(Severity.CRITICAL);
    assertThat(alarms.get(0).action()).isEqualTo("disarm");
  }

  /** Covers an operator log on a hung disk. */
  @Test
  void aThreatIsAnsweredBeforeItIsSaid() {
    CountDownLatch written = new CountDownLatch(1);
    AppenderBase<ILoggingEvent> stuck =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            try {
              written.await();
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
            }
          }
        };
    stuck.start();
    threats = List.of(rule(ThreatRule.Action.ERASE));
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    Logger said = (Logger) LoggerFactory.getLogger(DeviceGuard.class);
    said.addAppender(stuck);
    try {
      guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
      guard.tell(new GuardMessage.Threatened(ThreatEvent.LOCKED_OUT));
      await(() -> assertThat(destroyed).hasValue(1));
      assertThat(vault.ready()).isEmpty();
    } finally {
      written.countDown();
      said.detachAppender(stuck);
    }
    probe.expectTerminated(guard);
  }

  @Test
  void aLogThatHangsKeepsNoErasedDeviceAlive() {
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    CountDownLatch hanging = new CountDownLatch(1);
    hang.set(hanging);
    try {
      runUntilErased(guard);
      probe.expectTerminated(guard, Duration.ofSeconds(60));
      assertThat(destroyed).hasValue(1);
      assertThat(marks.get(marks.size() - 1).erased()).isTrue();
    } finally {
      hanging.countDown();
    }
  }

  @Test
  void threatsThatAreFarApartOrOfAnotherKindMeetNoRule() {
    ThreatCounter watch = new ThreatCounter(List.of(rule(ThreatRule.Action.ALARM)));
    Duration now = Duration.ofHours(1);
    for (int i = 0; i < 20; i++) {
      assertThat(watch.seen(ThreatEvent.REPLAY, now)).isEmpty();
      assertThat(watch.seen(ThreatEvent.LOCKED_OUT, now)).isEmpty();
      now = now.plusSeconds(10);
    }
    assertThat(watch.seen(ThreatEvent.LOCKED_OUT, now.minusSeconds(1))).hasSize(1);
    for (int i = 0; i < 1000; i++) {
      assertThat(watch.seen(ThreatEvent.LOCKED_OUT, now)).as("it rests").isEmpty();
    }
    now = now.plusSeconds(9);
    assertThat(watch.seen(ThreatEvent.LOCKED_OUT, now)).as("it counts anew").isEmpty();
    assertThat(watch.seen(ThreatEvent.LOCKED_OUT, now)).hasSize(1);
  }

  @Test
  void aSourceThatExpectsOtherSoftwareIsAThreat() {
    threats =
        List.of(
            new ThreatRule(
                ThreatEvent.WRONG_SOFTWARE,
                1,
                Duration.ofSeconds(10),
                ThreatRule.Action.DISARM,
                Duration.ofMinutes(10)));
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();
    try (BeatSealer source = sealer(2)) {
      // During a rolling upgrade a source names the two builds in turn.
      for (int i = 0; i < SoftwareMismatches.ENOUGH; i++) {
        pass(Duration.ofMillis(1));
        sink.get().accept(beat(source, SOFTWARE));
        sink.get().accept(beat(source, OTHER_SOFTWARE));
      }
      pass(Duration.ofMillis(1));
      sink.get().accept(beat(source, SOFTWARE));
      beatTaken();
      assertThat(gate.isOpen()).isTrue();
      pass(Duration.ofMillis(1));
      for (int i = 0; i < SoftwareMismatches.ENOUGH; i++) {
        sink.get().accept(beat(source, OTHER_SOFTWARE));
      }
    }
    await(() -> assertThat(gate.isOpen()).isFalse());
    KIT.stop(guard);
  }

  /** The device's own record names no build, as if it had been away. */
  @Test
  void aBuildThatTheSourcesRecordDropsDisarmsAndErasesByNoRule() {
    threats =
        Stream.of(ThreatEvent.WRONG_SOFTWARE, ThreatEvent.MISSING_BEATS, ThreatEvent.LONG_ABSENCE)
            .map(event ->
                new ThreatRule(
                    event, 1, Duration.ofMinutes(5), ThreatRule.Action.ERASE, Duration.ZERO))
            .toList();
    ActorRef<GuardMessage> guard = guard();
    awaitListening();
    beatsByRecord(guard, 1, OTHER_SOFTWARE, SOFTWARE);
    awaitArmed();

    beatsByRecord(guard, 2 * eraseAfter.toSeconds(), OTHER_SOFTWARE);
    assertThat(gate.isOpen()).isFalse();
    await(() -> assertThat(vault.ready()).isEmpty());
    await(() -> assertThat(alarms).hasSize(1));

    beatsByRecord(guard, 1, SOFTWARE);
    awaitArmed();
    assertThat(destroyed).hasValue(0);
    KIT.stop(guard);
  }

  private void beatsByRecord(ActorRef<GuardMessage> guard, long seconds, Octets... builds) {
    for (long second = 0; second < seconds && destroyed.get() == 0; second++) {
      for (Octets build : builds) {
        long now = clock.get().wall().toEpochMilli();
        sink.get().accept(sealer.beatByRecord(Bench.device(1), Beat.Kind.SIGNED, now, build));
      }
      runASecond(guard);
    }
  }

  @Test
  void theDevicesOwnRecordOverrulesASourceThatExpectsItsBuild() {
    ring = Bench.TEST_RING.freshRing();
    gate =
        new GuardGate(clock::get, new AlarmBoard(alarms::add), new BuildGate(ring, SOFTWARE.hex()));
    ActorRef<GuardMessage> guard = guard();
    beat();
    awaitArmed();

    Bench.nameBuild(ring, OTHER_SOFTWARE.hex());
    assertThat(gate.refusal("device-1").orElseThrow().check()).isEqualTo("guard:software");
    await(() -> assertThat(vault.ready()).isEmpty());

    Bench.nameBuild(ring, SOFTWARE.hex());
    awaitArmed();
    KIT.stop(guard);
  }

  private byte[] beat(BeatSealer source, Octets software) {
    long now = clock.get().wall().toEpochMilli();
    return source.beat(Bench.device(1), Beat.Kind.SIGNED, now, software);
  }

  @Test
  void shareWorkGivesNothingWhenTheGateShutsWhileItComputes() {
    AtomicInteger asked = new AtomicInteger();
    Gate shutting = () -> asked.incrementAndGet() < 2;
    ShareSigner work =
        new ShareSigner(
            Bench.device(1), Bench.vault(1), Bench.identity(1), new SecureRandom(), shutting);
    SignedRequest request = Bench.request("parallel");
    Plan plan = Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 3);
    Job job =
        new Job.Partial(
            request.id(),
            1,
            Bench.record(Bench.keyOf(request), SigningMode.PARALLEL).keyId(),
            Bench.header(request, plan),
            /* offsets= */ false);
    assertThat(work.run(job))
        .isInstanceOfSatisfying(
            Job.Failed.class,
            failed -> assertThat(failed.refusal().check()).isEqualTo("guard:disarmed"));
    assertThat(asked).hasValue(2);
  }
}
