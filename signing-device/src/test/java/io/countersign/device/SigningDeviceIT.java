package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.device.internal.core.Job;
import io.countersign.device.internal.guard.BuildGate;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.ExcerptMessage;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.protocol.internal.node.RecordRange;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.CombineResult;
import io.countersign.protocol.thresholdrsa.Combiner;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.DeviceState;
import io.countersign.protocol.wire.DeviceProtocol.HeadTold;
import io.countersign.protocol.wire.DeviceProtocol.Heads;
import io.countersign.protocol.wire.DeviceProtocol.HopSigned;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Probe;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.Opening;
import io.countersign.protocol.wire.OwnHead;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests device actors with on-disk logs, driven by sealed envelopes. */
class SigningDeviceIT {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final List<Integer> SIGNERS = List.of(1, 2, 4);

  private final Path folder;
  private final Clock clock = Clock.systemUTC();
  private final Wires coordinator = new Wires(Bench.COORDINATOR, clock);
  private final Map<Integer, ActorRef<SealedEnvelope>> devices = new HashMap<>();

  SigningDeviceIT(@TempDir Path folder) {
    this.folder = folder;
  }

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  @AfterEach
  void stopDevices() {
    devices.values().forEach(device -> KIT.stop(device, Duration.ofSeconds(10)));
  }

  @Test
  void threeDevicesSignInParallel() throws Exception {
    TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 4);
    List<Vote> votes = votes(attempt);
    SIGNERS.forEach(signer -> tell(signer, attempt.signPartially(votes)));

    List<PartialSignature> partials = new ArrayList<>();
    for (int i = 0; i < SIGNERS.size(); i++) {
      partials.add(attempt.partial(coordinator.receive(PartiallySigned.class)));
    }

    CombineResult.Combined combined =
        (CombineResult.Combined)
            new Combiner(attempt.record()).combine(attempt.header(), attempt.em(), partials);
    assertThat(TestAttempt.verifies(combined.signature().octets().toByteArray())).isTrue();
  }

  @Test
  void threeDevicesSignOneAfterAnother() throws Exception {
    TestAttempt attempt = TestAttempt.serial(1, 1, 2, 4);
    List<Vote> votes = votes(attempt);
    List<DeviceProtocol.Hop> hops = new ArrayList<>();
    for (int signer : SIGNERS) {
      tell(signer, attempt.signHop(votes, List.copyOf(hops)));
      hops.add(coordinator.receive(HopSigned.class).hop());
    }

    CombineResult.Combined combined =
        (CombineResult.Combined)
            new Combiner(attempt.record())
                .finish(attempt.header(), attempt.em(), attempt.read(hops));
    assertThat(TestAttempt.verifies(combined.signature().octets().toByteArray())).isTrue();
  }

  /** Each hop needs a proof, half of which is precomputed while the device is idle. */
  @Test
  void preparesProofsForSerialSigningWhileItIsIdle() throws Exception {
    ShareVault vault = Bench.vault(1);
    devices.put(
        1, KIT.spawn(SigningDevice.create(setup(1, openLog(1), vault, DeviceLimits.DEFAULT))));
    awaitPrepared(vault, "main/mult");
    TestAttempt attempt = TestAttempt.serial(1, 1, 2, 4);
    tell(1, attempt.signHop(votes(attempt), List.of()));
    coordinator.receive(HopSigned.class);

    awaitPrepared(vault, "main/mult");
    assertThat(vault.held())
        .filteredOn(held -> !held.label().equals("main/mult"))
        .allMatch(held -> held.share().preparedProofs() == 0);
  }

  private static void awaitPrepared(ShareVault vault, String label) {
    KIT.createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(30),
            () -> {
              assertThat(vault.held())
                  .filteredOn(held -> held.label().equals(label))
                  .singleElement()
                  .matches(held -> held.share().preparedProofs() == 4);
              return null;
            });
  }

  @Test
  void answersTheSameAfterItWasStoppedAndStarted() throws Exception {
    TestAttempt attempt = TestAttempt.serial(1, 1, 2, 4);
    List<Vote> votes = votes(attempt);
    tell(1, attempt.signHop(votes, List.of()));
    HopSigned first = coordinator.receive(HopSigned.class);

    KIT.stop(device(1), Duration.ofSeconds(10));
    devices.remove(1);
    tell(1, attempt.signHop(votes, List.of()));

    assertThat(coordinator.receive(HopSigned.class)).isEqualTo(first);
    tell(1, TestAttempt.parallel(1, 1, 2, 4).signPartially(votes));
    assertThat(coordinator.receive(Refused.class).refusal().check()).isEqualTo("attempt:unknown");
  }

  @Test
  void everyActIsInTheLogOnDisk() throws Exception {
    TestAttempt attempt = TestAttempt.serial(1, 1, 2, 4);
    tell(1, attempt.signHop(votes(attempt), List.of()));
    coordinator.receive(HopSigned.class);
    stopDevices();
    devices.clear();

    assertThat(records(1).stream().map(LogRecord::kind))
        .containsExactly("device-started", "vote", "hop-start", "hop-answer");
  }

  @Test
  void holdsSharesOnlyWhileTheRecordNamesItsBuild() throws Exception {
    String own = "a".repeat(64);
    Ring ring = Bench.TEST_RING.freshRing();
    Ring admin = ring.snapshot();
    ShareVault vault = Bench.vault(1);
    ShareSource shares =
        new ShareSource() {
          @Override
          public ShareVault open() {
            return Bench.vault(1);
          }

          @Override
          public boolean has(String key, PublicRecord record) {
            return true;
          }
        };
    devices.put(
        1,
        KIT.spawn(
            SigningDevice.create(
                new DeviceSetup(
                    Bench.device(1),
                    ring,
                    Bench.identity(1),
                    Bench.agreement(1),
                    vault,
                    shares,
                    openLog(1),
                    coordinator,
                    clock,
                    new SecureRandom(),
                    DeviceLimits.DEFAULT,
                    new BuildGate(ring, own),
                    next -> {}))));
    awaitRecorded();

    tell(1, new DeviceProtocol.NextRecord(Bench.nameBuild(admin, "b".repeat(64))));
    KIT.createTestProbe()
        .awaitAssert(Duration.ofSeconds(30), () -> assertThat(vault.ready()).isEqualTo(List.of()));
    TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 4);
    tell(1, attempt.prepare(1));
    assertThat(coordinator.receive(Refused.class).refusal().check()).isEqualTo("guard:software");

    tell(1, new DeviceProtocol.NextRecord(Bench.nameBuild(admin, own)));
    KIT.createTestProbe()
        .awaitAssert(Duration.ofSeconds(30), () -> assertThat(vault.ready()).contains("main/add"));
  }

  @Test
  void givesACoordinatorTheRecordsThatItHasApplied() throws Exception {
    Ring ring = Bench.TEST_RING.freshRing();
    String record = Bench.nameBuild(ring, "a".repeat(64));
    RecordTaker.Keeper stored =
        new RecordTaker.Keeper() {
          @Override
          public void keep(Ring.Next next) {}

          @Override
          public Optional<String> text(long sequence) {
            return Optional.of(record);
          }
        };
    DeviceSetup usual = setup(1, openLog(1), DeviceLimits.DEFAULT);
    devices.put(
        1,
        KIT.spawn(
            SigningDevice.create(
                new DeviceSetup(
                    usual.name(),
                    ring,
                    usual.identity(),
                    usual.agreement(),
                    usual.vault(),
                    usual.shares(),
                    usual.log(),
                    coordinator,
                    clock,
                    usual.random(),
                    usual.limits(),
                    usual.gate(),
                    stored))));

    tell(1, new DeviceProtocol.AskRecord(ring.sequence()));
    assertThat(coordinator.receive(DeviceProtocol.NextRecord.class).record()).isEqualTo(record);
    tell(1, DeviceProtocol.enclose(new RecordRange.AskRecords(ring.sequence())));
    assertThat(coordinator.receive(DeviceProtocol.NextRecords.class).records())
        .containsExactly(record);
    for (long other : List.of(-1L, 0L, ring.sequence() + 1)) {
      tell(1, DeviceProtocol.enclose(new RecordRange.AskRecords(other)));
      assertThat(coordinator.receive(Refused.class).refusal().detail()).contains("has no record");
      tell(1, new DeviceProtocol.AskRecord(other));
      assertThat(coordinator.receive(Refused.class).refusal().detail()).contains("has no record");
    }
  }

  @Test
  void tellsHowItIs() throws Exception {
    tell(3, new Probe(77));

    DeviceState state = coordinator.receive(DeviceState.class);

    assertThat(state.id()).isEqualTo(77);
    assertThat(state.device()).isEqualTo("device-3");
    assertThat(state.keys()).containsExactlyInAnyOrder("main/add", "main/mult", "swa/add");
    assertThat(state.engine()).isEqualTo(Bench.ENGINE.name());
    assertThat(state.logRecords()).isEqualTo(4);
    assertThat(state.logHead().length()).isEqualTo(32);

    tell(3, new Heads(List.of()));
    HeadStatement head = coordinator.receive(HeadTold.class).head();
    assertThat(head.n()).isEqualTo(4);
    assertThat(head.hash()).isEqualTo(state.logHead());
    assertThat(head.saidBy(Bench.party(3))).isTrue();
    assertThat(state.capacity()).isEqualTo(DeviceLimits.DEFAULT.computations());
    assertThat(state.residentBytes()).isGreaterThan(10_000_000);
  }

  @Test
  void remembersAcrossLivesWhereOtherNodesLogsStood() throws Exception {
    HeadStatement head = Bench.head("device-2", 7);
    tell(1, new Heads(List.of(head)));
    coordinator.receive(HeadTold.class);
    awaitRecorded();
    stopDevices();
    devices.clear();
    tell(1, new Heads(List.of(head, Bench.head("agents-2", 3))));
    tell(1, new Heads(List.of(Bench.head("device-2", 6))));
    coordinator.receive(HeadTold.class);
    coordinator.receive(HeadTold.class);
    awaitRecorded();
    stopDevices();
    devices.clear();

    assertThat(records(1).stream().map(LogRecord::kind))
        .containsExactly("device-started", "witness", "device-started", "witness", "fork-seen");
  }

  /** An old copy of the log lacks the device's later commitments (I6). */
  @Test
  void anOldCopyOfItsLogHaltsWhenItHearsWhatItSignedSince() throws Exception {
    awaitRecorded();
    stopDevices();
    devices.clear();
    Path kept = Files.createDirectory(folder.resolve("kept"));
    copy(folder.resolve("device-1"), kept);
    tell(1, TestAttempt.parallel(1, 1, 2, 4).prepare(1));
    coordinator.receive(Voted.class);
    tell(1, new Heads(List.of()));
    HeadStatement since = coordinator.receive(HeadTold.class).head();
    tell(1, new Heads(List.of(since)));
    assertThat(coordinator.receive(HeadTold.class).head().n()).isEqualTo(since.n());
    stopDevices();
    devices.clear();
    copy(kept, folder.resolve("device-1"));

    TestProbe<ActorRef<SealedEnvelope>> born = KIT.createTestProbe();
    TestProbe<Throwable> failed = KIT.createTestProbe();
    KIT.spawn(parentOf(setup(1, openLog(1), DeviceLimits.DEFAULT), born.ref(), failed.ref()));
    ActorRef<SealedEnvelope> old = born.receiveMessage();
    old.tell(coordinator.seal("device-1", new Heads(List.of(since))));

    assertThat(failed.receiveMessage()).isInstanceOf(OwnHead.RolledBack.class);
    KIT.createTestProbe().expectTerminated(old);
    assertThatThrownBy(() -> openLog(1)).hasMessageContaining("node accept-rollback");
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> there = Files.list(to);
        Stream<Path> files = Files.list(from)) {
      for (Path file : there.toList()) {
        Files.delete(file);
      }
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  /** Waits for a reply, which is sent only after all earlier log entries are durable. */
  private void awaitRecorded() throws Exception {
    tell(1, new Heads(List.of()));
    coordinator.receive(HeadTold.class);
  }

  @Test
  void recordsWhatIsNoMessageForItAndGoesOn() throws Exception {
    device(1); // The device rejects envelopes sealed before its start.
    SealedEnvelope honest = coordinator.seal("device-1", new Probe(1));
    Wires foreign = new Wires("device-2", clock);

    device(1).tell(changed(honest, honest.opening(), garbled(honest.signature()), honest.sealed()));
    device(1).tell(changed(honest, honest.opening(), honest.signature(), garbled(honest.sealed())));
    device(1).tell(coordinator.seal("device-2", new Probe(2)));
    device(1).tell(foreign.seal("device-1", new Probe(3)));
    device(1).tell(changed(honest, Octets.of(new byte[] {1, 2}), Octets.EMPTY, honest.sealed()));
    device(1).tell(changed(honest, openingOfNothing(), Octets.EMPTY, honest.sealed()));
    device(1).tell(honest);
    device(1).tell(honest);
    tell(1, new Probe(4));

    assertThat(coordinator.receive(DeviceState.class).id()).isEqualTo(1);
    assertThat(coordinator.receive(DeviceState.class).id()).isEqualTo(4);
    assertThat(coordinator.isEmpty()).isTrue();
    stopDevices();
    devices.clear();
    assertThat(badMessages(1))
        .containsExactly(
            "envelope:signature",
            "envelope:seal",
            "envelope:to",
            "envelope:from",
            "envelope:form",
            "envelope:form",
            "envelope:replay");
  }

  @Test
  void answersBusyWhenTooManyMessagesAreInWork() throws Exception {
    GatedLogStore store = new GatedLogStore();
    DeviceLog log = store.newLog(1, clock);
    ActorRef<SealedEnvelope> device = spawn(setup(1, log, limits(3, 8)));
    devices.put(1, device);
    store.awaitWriteBlocked();

    for (int i = 1; i <= 4; i++) {
      device.tell(coordinator.seal("device-1", new Probe(i)));
    }

    Refused busy = coordinator.receive(Refused.class);
    assertThat(busy.refusal().code()).isEqualTo(Code.BUSY);
    assertThat(busy.refusal().retryAfterMillis()).isEqualTo(250);
    store.open();
    for (int i = 1; i <= 3; i++) {
      assertThat(coordinator.receive(DeviceState.class).id()).isEqualTo(i);
    }
    device.tell(coordinator.seal("device-1", new Probe(5)));
    assertThat(coordinator.receive(DeviceState.class).id()).isEqualTo(5);
  }

  @Test
  void locksASenderOutWhoFailsAgainAndAgainAndGoesOnTellingHowItIs() throws Exception {
    LockOutPolicy policy =
        new LockOutPolicy(3, Duration.ofHours(1), Duration.ofHours(1), Duration.ofHours(2));
    ActorRef<SealedEnvelope> device =
        spawn(setup(1, openLog(1), DeviceLimits.DEFAULT.with(policy)));
    devices.put(1, device);
    TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 4);
    for (int i = 0; i < 3; i++) {
      device.tell(coordinator.seal("device-1", attempt.prove()));
      Refusal refusal = coordinator.receive(Refused.class).refusal();
      assertThat(refusal.code()).isEqualTo(Code.BAD_REQUEST);
    }

    device.tell(coordinator.seal("device-1", attempt.prepare(1)));
    Refusal locked = coordinator.receive(Refused.class).refusal();
    assertThat(locked.code()).isEqualTo(Code.BUSY);
    assertThat(locked.check()).isEqualTo("sender:locked-out");
    assertThat(locked.retryAfterMillis()).isBetween(3_000_000L, 3_600_001L);
    device.tell(coordinator.seal("device-1", new Probe(7)));
    assertThat(coordinator.receive(DeviceState.class).lockedOut())
        .singleElement()
        .satisfies(out -> assertThat(out.sender()).isEqualTo(Bench.COORDINATOR))
        .satisfies(out -> assertThat(out.times()).isEqualTo(1));
    stopDevices();
    devices.clear();
    assertThat(records(1)).anyMatch(record -> record.kind().equals("sender-locked-out"));
    assertThat(records(1)).noneMatch(record -> record.kind().equals("vote"));

    ActorRef<SealedEnvelope> again = spawn(setup(1, openLog(1), DeviceLimits.DEFAULT.with(policy)));
    devices.put(1, again);
    again.tell(coordinator.seal("device-1", attempt.prepare(1)));
    assertThat(coordinator.receive(Refused.class).refusal().check())
        .as("after a restart")
        .isEqualTo("sender:locked-out");
  }

  @Test
  void aWrongHeadCountsAgainstWhoPassedItOnAndWhoIsLockedOutPassesNoneOn() throws Exception {
    LockOutPolicy policy =
        new LockOutPolicy(3, Duration.ofHours(1), Duration.ofHours(1), Duration.ofHours(2));
    ActorRef<SealedEnvelope> device =
        spawn(setup(1, openLog(1), DeviceLimits.DEFAULT.with(policy)));
    devices.put(1, device);
    HeadStatement good = Bench.head("device-2", 5);
    HeadStatement forged = new HeadStatement("device-2", 6, good.hash(), good.signature());
    for (int i = 0; i < 3; i++) {
      tell(1, new Heads(List.of(forged, forged)));
      coordinator.receive(HeadTold.class);
    }
    // The probe's reply comes after the core has handled all of them.
    tell(1, new Probe(1));
    coordinator.receive(DeviceState.class);

    tell(1, new Heads(List.of(good)));
    assertThat(coordinator.receive(Refused.class).refusal().check()).isEqualTo("sender:locked-out");
    tell(1, new Probe(2));
    assertThat(coordinator.receive(DeviceState.class).lockedOut())
        .singleElement()
        .satisfies(out -> assertThat(out.sender()).isEqualTo(Bench.COORDINATOR));
    stopDevices();
    devices.clear();
    assertThat(badMessages(1)).isEqualTo(Collections.nCopies(3, "heads:statement"));
    assertThat(records(1)).noneMatch(record -> record.kind().equals("witness"));
  }

  @Test
  void nobodyIsLockedOutForWhatAStrangerSends() throws Exception {
    LockOutPolicy policy =
        new LockOutPolicy(1, Duration.ofHours(1), Duration.ofHours(1), Duration.ofHours(2));
    ActorRef<SealedEnvelope> device =
        spawn(setup(1, openLog(1), DeviceLimits.DEFAULT.with(policy)));
    devices.put(1, device);
    SealedEnvelope honest = coordinator.seal("device-1", new Probe(1));
    for (int i = 0; i < 5; i++) {
      device.tell(changed(honest, honest.opening(), honest.signature(), garbled(honest.sealed())));
      device.tell(changed(honest, honest.opening(), garbled(honest.signature()), honest.sealed()));
    }
    device.tell(honest);
    device.tell(honest);
    assertThat(coordinator.receive(DeviceState.class).lockedOut()).isEmpty();
    device.tell(coordinator.seal("device-1", TestAttempt.parallel(1, 1, 2, 4).prepare(1)));
    assertThat(coordinator.receive(Voted.class).device()).isEqualTo(1);
  }

  @Test
  void messagesThatAnOutageHeldBackLockNobodyOut() throws Exception {
    LockOutPolicy policy =
        new LockOutPolicy(1, Duration.ofHours(1), Duration.ofHours(1), Duration.ofHours(2));
    devices.put(1, spawn(setup(1, openLog(1), DeviceLimits.DEFAULT.with(policy))));
    Wires earlier = new Wires(Bench.COORDINATOR, Clock.offset(clock, Duration.ofMinutes(-20)));

    device(1).tell(earlier.seal("device-1", new Probe(1)));
    tell(1, new Probe(2));

    DeviceState state = coordinator.receive(DeviceState.class);
    assertThat(state.id()).isEqualTo(2);
    assertThat(state.lockedOut()).isEmpty();
  }

  @Test
  void answersBusyWhenTooManyOctetsAreInWork() throws Exception {
    GatedLogStore store = new GatedLogStore();
    DeviceLog log = store.newLog(1, clock);
    store.open();
    int probeOctets = (int) InboundBudget.cost(coordinator.seal("device-1", new Probe(0)));
    ActorRef<SealedEnvelope> device =
        spawn(setup(1, log, limitsOf(256, 8, probeOctets + probeOctets / 2)));
    devices.put(1, device);
    for (int i = 1; i <= 20; i++) {
      device.tell(coordinator.seal("device-1", new Probe(i)));
      assertThat(coordinator.receive(DeviceState.class).id()).isEqualTo(i);
    }

    device.tell(coordinator.seal("device-1", TestAttempt.parallel(1, 1, 2, 4).prepare(1)));
    // Too large for the admission filter. The next message causes the drop to be logged.
    device.tell(coordinator.seal("device-1", new Probe(21)));

    assertThat(coordinator.receive(DeviceState.class).id()).isEqualTo(21);
    stopDevices();
    devices.clear();
    assertThat(store.text()).contains("front:full", "1 messages were dropped unopened");
  }

  @Test
  void aDocumentThatWaitsForTheCoreCounts() throws Exception {
    GatedLogStore store = new GatedLogStore();
    DeviceLog log = store.newLog(1, clock);
    store.open();
    TestProbe<CoreMessage> core = KIT.createTestProbe();
    int octets = (int) InboundBudget.cost(coordinator.seal("device-1", new Probe(0)));
    DeviceSetup setup = setup(1, log, limitsOf(256, 8, 2 * octets + octets / 2));
    ActorRef<DeviceFront.Message> front =
        KIT.spawn(DeviceFront.frontOnly(setup, new InboundBudget(1_000_000), core.ref()));

    for (int i = 1; i <= 3; i++) {
      front.tell(new DeviceFront.FromNet(coordinator.seal("device-1", new Probe(i))));
    }

    Refused busy = coordinator.receive(Refused.class);
    assertThat(busy.refusal().code()).isEqualTo(Code.BUSY);
    assertThat(busy.refusal().detail()).contains("bytes in work");
    CoreMessage.Asked first = core.expectMessageClass(CoreMessage.Asked.class);
    core.expectMessageClass(CoreMessage.Asked.class);
    front.tell(new DeviceFront.Taken(first.from(), first.bytes()));
    front.tell(new DeviceFront.FromNet(coordinator.seal("device-1", new Probe(4))));
    assertThat(core.expectMessageClass(CoreMessage.Asked.class).message()).isEqualTo(new Probe(4));
    log.close();
  }

  @Test
  void noActLeavesOnceTheGateIsShutWhateverTheCoreDecidedBefore() throws Exception {
    GatedLogStore store = new GatedLogStore();
    DeviceLog log = store.newLog(1, clock);
    store.open();
    AtomicBoolean open = new AtomicBoolean(true);
    TestProbe<CoreMessage> core = KIT.createTestProbe();
    DeviceSetup setup = setup(1, log, DeviceLimits.DEFAULT).guardedBy(open::get);
    ActorRef<DeviceFront.Message> front =
        KIT.spawn(DeviceFront.frontOnly(setup, new InboundBudget(1_000_000), core.ref()));
    TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 4);
    Octets id = attempt.request().id();
    Voted vote = new Voted(id, 1, attempt.header().hash().octets(), 1, Octets.EMPTY);

    front.tell(new DeviceFront.Answer(Bench.COORDINATOR, vote));
    assertThat(coordinator.receive(Voted.class)).isEqualTo(vote);
    open.set(false);
    front.tell(new DeviceFront.Answer(Bench.COORDINATOR, vote));

    Refused refused = coordinator.receive(Refused.class);
    assertThat(refused.request()).isEqualTo(id);
    assertThat(refused.attempt()).isEqualTo(1);
    assertThat(refused.refusal().check()).isEqualTo("guard:disarmed");
    log.close();
  }

  @Test
  void sendsNothingBeforeItsLogIsDurable() throws Exception {
    TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 4);
    GatedLogStore store = new GatedLogStore();
    DeviceLog log = store.newLog(1, clock);
    store.open();
    ActorRef<SealedEnvelope> device = spawn(setup(1, log, limits(1, 8)));
    devices.put(1, device);
    device.tell(coordinator.seal("device-1", new Probe(1)));
    coordinator.receive(DeviceState.class);

    store.shut();
    device.tell(coordinator.seal("device-1", attempt.prepare(1)));
    store.awaitWriteBlocked();
    // A vote sent before its log entry would arrive ahead of this refusal.
    device.tell(coordinator.seal("device-1", new Probe(2)));
    assertThat(coordinator.receive(Refused.class).refusal().code()).isEqualTo(Code.BUSY);

    store.open();
    assertThat(coordinator.receive(Voted.class).device()).isEqualTo(1);
  }

  /** A gate whose mark status the test controls. */
  private static final class MarkedGate implements Gate {
    private volatile boolean marked;
    private volatile String halted = "";

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public boolean isMarked() {
      return marked;
    }

    @Override
    public void halted(String device) {
      halted = device;
    }
  }

  @Test
  void doesNothingWhileItsLogCannotBeWrittenSaysWhyAndThenBeginsAnew() throws Exception {
    GatedLogStore store = new GatedLogStore();
    DeviceLog log = store.newLog(1, clock);
    store.open();
    ShareVault vault = Bench.vault(1);
    MarkedGate gate = new MarkedGate();
    DeviceSetup setup = setup(1, log, vault, DeviceLimits.DEFAULT).guardedBy(gate);
    TestProbe<Throwable> parent = KIT.createTestProbe();
    TestProbe<ActorRef<SealedEnvelope>> born = KIT.createTestProbe();
    KIT.spawn(parentOf(setup, born.ref(), parent.ref()));
    ActorRef<SealedEnvelope> device = born.receiveMessage();
    device.tell(coordinator.seal("device-1", new Probe(1)));
    coordinator.receive(DeviceState.class);

    store.fail();
    TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 4);
    device.tell(coordinator.seal("device-1", attempt.prepare(1)));

    Refused undone = coordinator.receive(Refused.class);
    assertThat(undone.refusal().check()).isEqualTo("log:unwritable");
    assertThat(undone.request()).isEqualTo(attempt.request().id());
    assertThat(whyHalted(device)).isEqualTo("its log cannot be written (the disk is full)");
    assertThat(gate.halted).isEqualTo("device-1");
    device.tell(coordinator.seal("device-1", attempt.prepare(1)));
    assertThat(coordinator.receive(Refused.class).refusal().check()).isEqualTo("log:unwritable");
    Job job =
        new Job.Partial(
            attempt.request().id(),
            1,
            attempt.record().keyId(),
            attempt.header(),
            /* offsets= */ false);
    ShareSigner work =
        new ShareSigner("amber", vault, Bench.identity(1), new SecureRandom(), Gate.ALWAYS);
    assertThat(work.run(job))
        .isInstanceOfSatisfying(
            Job.Failed.class, failed -> assertThat(failed.refusal().check()).isEqualTo("share"));

    store.mend();
    String reason = "";
    while (!reason.equals("its guard's mark cannot be written")) {
      parent.expectNoMessage(Duration.ofMillis(20));
      reason = whyHalted(device);
    }
    assertThat(store.text()).contains("\"kind\":\"node-halted\"").doesNotContain("\"vote\"");

    gate.marked = true;
    Throwable cause = parent.receiveMessage(Duration.ofSeconds(20));
    assertThat(cause).isInstanceOf(DeviceHalted.class).hasMessageContaining("restarts");
    assertThat(store.closed()).isTrue();
  }

  /** Probes the device until it reports a halt. Only status reports may come before. */
  private String whyHalted(ActorRef<SealedEnvelope> device) throws InterruptedException {
    long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
    while (System.nanoTime() < end) {
      device.tell(coordinator.seal("device-1", new Probe(2)));
      DeviceProtocol said = coordinator.receive();
      if (said instanceof DeviceProtocol.Halted halted) {
        return halted.reason();
      }
      assertThat(said).isInstanceOf(DeviceState.class);
    }
    throw new AssertionError("it never said that it is halted");
  }

  private static Behavior<Void> parentOf(
      DeviceSetup setup, ActorRef<ActorRef<SealedEnvelope>> born, ActorRef<Throwable> failed) {
    return Behaviors.setup(context -> {
      ActorRef<SealedEnvelope> device = context.spawn(SigningDevice.create(setup), "device");
      context.watch(device);
      born.tell(device);
      return Behaviors.receive(Void.class)
          .onSignal(
              ChildFailed.class,
              signal -> {
                failed.tell(signal.cause());
                return Behaviors.same();
              })
          .build();
    });
  }

  private List<Vote> votes(TestAttempt attempt) throws InterruptedException {
    SIGNERS.forEach(signer -> tell(signer, attempt.prepare(signer)));
    List<Vote> votes = new ArrayList<>();
    for (int i = 0; i < SIGNERS.size(); i++) {
      Voted voted = coordinator.receive(Voted.class);
      votes.add(new Vote(voted.device(), voted.signature()));
    }
    return votes;
  }

  private void tell(int index, DeviceProtocol message) {
    device(index).tell(coordinator.seal(Bench.device(index), message));
  }

  private ActorRef<SealedEnvelope> device(int index) {
    return devices.computeIfAbsent(index, i -> spawn(setup(i, openLog(i), DeviceLimits.DEFAULT)));
  }

  @Test
  void readersOfTheLogHoldFewPlacesAndNeverTheCallersThread() throws IOException {
    try (DeviceLog log = openLog(1)) {
      List<Runnable> thread = new ArrayList<>();
      List<String> problems = new ArrayList<>();
      ExcerptServer server = new ExcerptServer(setup(1, log, DeviceLimits.DEFAULT), thread::add);
      var question =
          new LogQuestion(
              Bench.device(1),
              "0".repeat(32),
              List.of(),
              "",
              List.of(),
              0,
              1,
              LogQuestion.Position.START);
      for (int round = 0; round < 2; round++) {
        for (int id = 0; id <= ExcerptServer.PLACES; id++) {
          server.ask(
              new ExcerptMessage.AskExcerpt(id, question),
              reply ->
                  problems.add(
                      ((ExcerptMessage.ExcerptRead)
                              DeviceProtocol.enclosed(reply, ExcerptMessage.class).orElseThrow())
                          .answer()
                          .problem()));
        }
        assertThat(problems).containsExactly(LogExcerpt.Signed.BUSY);
        problems.clear();
        thread.forEach(Runnable::run);
        assertThat(problems).hasSize(ExcerptServer.PLACES).containsOnly("");
        problems.clear();
        thread.clear();
      }
    }
  }

  private ActorRef<SealedEnvelope> spawn(DeviceSetup setup) {
    return KIT.spawn(SigningDevice.create(setup));
  }

  private DeviceSetup setup(int index, DeviceLog log, DeviceLimits limits) {
    return setup(index, log, Bench.vault(index), limits);
  }

  private DeviceSetup setup(int index, DeviceLog log, ShareVault vault, DeviceLimits limits) {
    return new DeviceSetup(
        Bench.device(index),
        Bench.RING,
        Bench.identity(index),
        Bench.agreement(index),
        vault,
        Bench.SAME_SHARES,
        log,
        coordinator,
        clock,
        new SecureRandom(),
        limits,
        Gate.ALWAYS,
        next -> {});
  }

  private DeviceLog openLog(int index) {
    Path path = folder.resolve(Bench.device(index));
    try {
      if (!path.toFile().exists()) {
        DeviceLog.create(path, Bench.device(index), Bench.identity(index), clock);
      }
      return DeviceLog.open(path, Bench.device(index), Bench.identity(index), clock);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static Octets garbled(Octets octets) {
    byte[] garbled = octets.toByteArray();
    garbled[5] ^= 1;
    return Octets.of(garbled);
  }

  private static SealedEnvelope changed(
      SealedEnvelope honest, Octets opening, Octets signature, Octets sealed) {
    return new SealedEnvelope(
        opening, signature, honest.sequence(), honest.issued(), honest.expires(), sealed);
  }

  /** Returns a channel opening whose fields are all present but null or 1. */
  private static Octets openingOfNothing() {
    Map<String, @Nullable Object> parts = new HashMap<>();
    for (RecordComponent part : Opening.class.getRecordComponents()) {
      parts.put(part.getName(), part.getType().isPrimitive() ? 1 : null);
    }
    return Octets.of(Wire.encode(parts));
  }

  private List<String> badMessages(int index) throws IOException {
    return records(index).stream()
        .filter(record -> record.kind().equals("bad-message"))
        .map(record -> record.text("check"))
        .toList();
  }

  private List<LogRecord> records(int index) throws IOException {
    List<LogRecord> records = new ArrayList<>();
    NodeLog.open(
            folder.resolve(Bench.device(index)),
            DeviceLog.owner(Bench.device(index), Bench.identity(index)),
            clock,
            records::add)
        .close();
    return records;
  }

  private static DeviceLimits limits(int messages, int computations) {
    return limitsOf(messages, computations, DeviceLimits.DEFAULT.octetsInWork());
  }

  private static DeviceLimits limitsOf(int messages, int computations, int octets) {
    DeviceLimits d = DeviceLimits.DEFAULT;
    return new DeviceLimits(
        messages,
        octets,
        computations,
        d.retryAfter(),
        d.openRequests(),
        d.openAttempts(),
        d.finishedRequests(),
        d.attemptsPerRequest(),
        d.largestAttempt(),
        d.approvals(),
        d.noticesPerMinute(),
        d.noticesPerDay(),
        d.tick(),
        d.witnessEvery(),
        LockOutPolicy.DEFAULT,
        /* preparesProofs= */ true);
  }
}
