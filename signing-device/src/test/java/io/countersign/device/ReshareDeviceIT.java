package io.countersign.device;

import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import io.countersign.device.internal.check.SessionHeaders;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts.Commit;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.internal.x509.CopyMessage;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.testing.RecordRequests;
import io.countersign.protocol.testing.TestConsents;
import io.countersign.protocol.testing.TestPauses;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reshares a key among device actors with real logs and share files. */
class ReshareDeviceIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ScryptCost CHEAP = new ScryptCost(14, 8, 1);

  private final ActorTestKit kit = ActorTestKit.create();
  private volatile Duration skipped = Duration.ZERO;
  private final Clock clock =
      ((InstantSource) () -> Instant.now().plus(skipped)).withZone(ZoneOffset.UTC);
  private final Wires coordinator = new Wires(Bench.COORDINATOR, clock);
  private final Ring ring = Bench.TEST_RING.freshRing();
  private final Map<String, Device> devices = new HashMap<>();
  private final Path home;

  private record Device(ActorRef<SealedEnvelope> actor, DeviceSetup setup) {}

  /** A share directory whose shares the test reloads itself, so that it decides when. */
  private record Folder(Path path) implements ShareSource {
    @Override
    public ShareVault open() {
      throw new IllegalStateException("the test reloads the shares");
    }

    @Override
    public boolean has(String key, PublicRecord record) {
      return ShareVault.has(path, key, record);
    }

    @Override
    public Optional<Path> folder() {
      return Optional.of(path);
    }

    @Override
    public VaultKey sealingKey() throws IOException {
      try (Passphrase passphrase = passphrase()) {
        return ShareVault.sealingKey(path, passphrase, Bench.ENGINE);
      }
    }
  }

  ReshareDeviceIT(@TempDir Path home) {
    this.home = home;
  }

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  @Test
  void aDeviceWithoutADirectoryForCopiesSaysThatItKeepsNone() throws Exception {
    start(4);
    DeviceProtocol keep =
        DeviceProtocol.enclose(new CopyMessage.KeepCopies(9, "main", Octets.EMPTY));
    assertThat(DeviceProtocol.enclosed(ask("device-4", keep), CopyMessage.class))
        .contains(new CopyMessage.CopiesKept(9, -1, 0, Octets.EMPTY));
  }

  @Test
  void theNewEpochSignsAtOnceAndTheOldSharesAreDestroyed() throws Exception {
    for (int index = 1; index <= 4; index++) {
      start(index);
    }
    TestAttempt old = TestAttempt.parallel(1, 2, 3, 5);
    assertThat(ask("device-2", old.prepare(2))).isInstanceOf(DeviceProtocol.Voted.class);
    List<Custody.Holder> holders =
        ReshareOrder.holders(ring.configuration(), Bench.mainKey().record()).subList(1, 5);
    apply(
        new TestPeople(Bench.TEST_RING).take(ring, RingChange.of(ring).reshare(MAIN, 2, holders)));
    ReshareOrder order = ReshareOrder.pending(ring, MAIN, Instant.now()).orElseThrow();
    List<String> running = IntStream.rangeClosed(1, 4).mapToObj(Bench::device).toList();
    Commit commit = new TestRun(ring, order, 1, running, this::reshare).finish();
    TestResharing records = new TestResharing(Bench.TEST_RING);
    String committed =
        records.take(ring, records.draft(ring, List.of(commit), List.of(), Instant.now()));
    DeviceProtocol.Prepare next = prepare(commit.shared());
    assertOtherEpoch("device-4", next);

    apply(committed);

    assertThat(ask("device-4", next)).isInstanceOf(DeviceProtocol.Voted.class);
    assertOtherEpoch("device-2", old.signPartially());
    assertOtherEpoch("device-1", TestAttempt.parallel(1, 1, 2, 3).prepare(1));
    ReshareMessage askReceipt =
        new ReshareMessage.Settle(
            MAIN, 1, running.stream().map(name -> applied(name).statement()).toList());
    assertThat(reshare("device-2", askReceipt).toString()).contains("reshare:loaded");
    ShareVault disarmed = device("device-3").setup().vault();
    assertThat(disarmed.held(commit.shared().keyId())).isPresent();
    disarmed.disarm();
    assertThat(disarmed.held(commit.shared().keyId())).isEmpty();
    String id = commit.shared().keyId().toString().substring(0, 8);
    for (String name : running) {
      ShareVault reloaded = open(name);
      assertThat(reloaded.ready().contains("main/add")).isEqualTo(!name.equals("device-1"));
      device(name).setup().vault().arm(reloaded);
      assertThat(reshare(name, askReceipt)).isInstanceOf(ReshareMessage.Destroyed.class);
      try (Stream<Path> files = Files.list(shares(name))) {
        assertThat(files.map(Path::toString)).allMatch(file -> file.endsWith(id + ".share"));
      }
    }
    try (ShareVault absent = open("device-5")) {
      assertThat(absent.problems())
          .as("catching up is no damage")
          .noneMatch(p -> p.contains("key main"));
    }
  }

  @Test
  void aDealerWaitsForTheNewHoldersReceiptOfEachPause() throws Exception {
    List<String> all = IntStream.rangeClosed(1, 5).mapToObj(Bench::device).toList();
    for (int index = 1; index <= 5; index++) {
      start(index);
    }
    TestPeople people = new TestPeople(Bench.TEST_RING);
    List<Custody.Holder> holders =
        ReshareOrder.holders(ring.configuration(), Bench.mainKey().record());
    apply(people.take(ring, RingChange.of(ring).reshare(MAIN, 2, holders.subList(0, 4))));
    ReshareOrder shrink = ReshareOrder.pending(ring, MAIN, Instant.now()).orElseThrow();
    Commit commit = new TestRun(ring, shrink, 1, all, this::reshare).finish();
    TestResharing records = new TestResharing(Bench.TEST_RING);
    apply(records.take(ring, records.draft(ring, List.of(commit), List.of(), Instant.now())));
    for (String name : all) {
      device(name).setup().vault().arm(open(name));
    }
    RingChange change = RingChange.of(ring);
    List.of("ada", "bo", "cy").forEach(name -> people.add(change, name, all.subList(0, 4)));
    apply(people.take(ring, change));
    apply(people.upgrade(ring, 6));
    apply(people.take(ring, RingChange.of(ring).reshare(MAIN, 2, holders)));
    ReshareOrder grow = ReshareOrder.pending(ring, MAIN, Instant.now()).orElseThrow();
    ReshareMessage deal =
        new ReshareMessage.Deal(new TestRun(ring, grow, 2, all, this::reshare).run.header());
    TestPauses pauses = new TestPauses(people, ring, Instant.now());
    List<SignedPause> held = List.of(pauses.ofKey("ada"), pauses.ofKey("bo"));
    held.forEach(
        one -> ask("device-1", DeviceProtocol.enclose(new PauseMessage.Hold(one.text(), ""))));

    for (SignedPause pause : held) {
      assertThat(reshare("device-1", deal))
          .isInstanceOfSatisfying(
              ReshareMessage.Declined.class,
              declined -> assertThat(declined.refusal().check()).isEqualTo("reshare:paused"));
      String receipt = TestPauses.receipt(Bench.TEST_RING, "device-5", pause.id(), false);
      ask("device-1", DeviceProtocol.enclose(new PauseMessage.Hold(pause.text(), receipt)));
    }
    assertThat(reshare("device-1", deal)).isInstanceOf(ReshareMessage.Dealt.class);
  }

  @Test
  void aDeletedShareFileIsReportedUntilARefreshReplacesIt() throws Exception {
    List<String> running = IntStream.rangeClosed(1, 5).mapToObj(Bench::device).toList();
    for (int index = 1; index <= 5; index++) {
      start(index);
    }
    for (Path file : new ShareFiles(shares("device-1")).list(name -> true)) {
      Files.delete(file);
    }
    assertThat(ask("device-1", new DeviceProtocol.Probe(1)).toString())
        .contains("main/add", "share-not-stored");

    apply(new TestPeople(Bench.TEST_RING).take(ring, RingChange.of(ring).refresh(MAIN)));
    ReshareOrder order = ReshareOrder.pending(ring, MAIN, Instant.now()).orElseThrow();
    Commit commit = new TestRun(ring, order, 1, running, this::reshare).finish();
    TestResharing records = new TestResharing(Bench.TEST_RING);
    apply(records.take(ring, records.draft(ring, List.of(commit), List.of(), Instant.now())));
    device("device-1").setup().vault().arm(open("device-1"));

    assertThat(ask("device-1", new DeviceProtocol.Probe(2)).toString())
        .contains("main/add")
        .doesNotContain("share-not-stored");
  }

  @Test
  void aDeviceHandsBackTheRecordThatItSignedAndRefusesOneWhoseShareIsGone() throws Exception {
    List<String> running = IntStream.rangeClosed(1, 5).mapToObj(Bench::device).toList();
    for (int index = 1; index <= 5; index++) {
      start(index, index <= 2 ? List.of(MAIN, RingRecord.SWA) : List.of(MAIN));
    }
    apply(new TestPeople(Bench.TEST_RING).take(ring, RingChange.of(ring).refresh(MAIN)));
    ReshareOrder order = ReshareOrder.pending(ring, MAIN, Instant.now()).orElseThrow();
    Commit commit = new TestRun(ring, order, 1, running, this::reshare).finish();
    TestResharing records = new TestResharing(Bench.TEST_RING);
    Octets document =
        Octets.of(records.draft(ring, List.of(commit), List.of(), Instant.now()).octets());
    SignedRequest request = records.request(ring, document.toByteArray(), Instant.now());
    Plan plan = Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 3);
    DeviceProtocol prepare = Bench.prepare(request, plan, document, List.of());
    long next = ring.sequence() + 1;
    ReshareMessage askPromise = new ReshareMessage.AskPromise(next);

    assertThat(ask("device-1", prepare)).isInstanceOf(DeviceProtocol.Voted.class);
    assertThat(reshare("device-1", askPromise))
        .isEqualTo(new ReshareMessage.Promised(next, Octets.EMPTY));
    assertThat(ask("device-1", new TestAttempt(request, plan).signPartially()))
        .isInstanceOf(DeviceProtocol.PartiallySigned.class);
    assertThat(reshare("device-1", askPromise))
        .isEqualTo(new ReshareMessage.Promised(next, document));

    for (Path file : new ShareFiles(shares("device-2")).of(MAIN, commit.shared().keyId())) {
      Files.delete(file);
    }
    assertThat(ask("device-2", prepare).toString()).contains("share:lost");
    assertThat(shares("device-2").resolve("automatic-record.unsigned")).doesNotExist();
  }

  @Test
  void aRecordThatIsSignedInPartCanBeFinishedAfterTheCardsHaveExpired() throws Exception {
    for (int index : List.of(1, 2, 3)) {
      start(index, List.of(RingRecord.SWA));
    }
    Octets record = Octets.of(Bench.nextRecord());
    SignedRequest first =
        RecordRequests.named(Bench.TEST_RING, "record", record.toByteArray(), Instant.now());
    Plan plan = Bench.plan(first, SigningMode.PARALLEL, 1, 1, 2, 3);
    assertThat(vote(1, first, record)).isInstanceOf(DeviceProtocol.Voted.class);
    assertThat(vote(2, first, record)).isInstanceOf(DeviceProtocol.Voted.class);
    ask("device-1", new TestAttempt(first, plan).signPartially());
    assertThat(applied("device-2").promised()).isEqualTo(Octets.EMPTY);
    Octets promised = applied("device-1").promised();
    assertThat(promised).isEqualTo(record);

    skipped = Duration.ofDays(3 * 365);
    Instant later = clock.instant();
    byte[] renewal =
        RingChange.unsigned(ring, RecordRequests.extendAll(ring, later).record(later)).octets();
    SignedRequest renewing =
        RecordRequests.named(Bench.TEST_RING, RecordRequests.RENEWAL, renewal, later);
    assertThat(vote(1, renewing, Octets.of(renewal)).toString()).contains("take --promised");
    SignedRequest resuming =
        RecordRequests.named(
            Bench.TEST_RING, Renewal.resumingName(ring), promised.toByteArray(), later);
    assertThat(vote(1, resuming, promised)).isInstanceOf(DeviceProtocol.Voted.class);
    assertThat(vote(2, resuming, promised)).isInstanceOf(DeviceProtocol.Voted.class);
    assertThat(vote(3, resuming, promised).toString()).contains("record:resumed");
  }

  @Test
  void aRecordIsVotedForOnlyWithItsAttachedConsentWhichTheDeviceKeeps() throws Exception {
    TestConsents change = new TestConsents(Bench.TEST_RING, ring);
    start(1, List.of(RingRecord.SWA));
    Octets record = Octets.of(change.record.octets());
    SignedRequest request =
        RecordRequests.named(Bench.TEST_RING, "record", record.toByteArray(), Instant.now());
    String consent = change.suffix(1, 2, 3);

    assertThat(vote(1, request, record).toString()).contains("has not consented");
    assertThat(vote(1, request, record, change.suffix(1, 2)).toString()).contains("votes of 3");
    assertThat(vote(1, request, record, consent)).isInstanceOf(DeviceProtocol.Voted.class);

    Plan plan = Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 3);
    ask("device-1", new TestAttempt(request, plan).signPartially());
    assertThat(applied("device-1").promised().toByteArray())
        .asString()
        .isEqualTo(change.record.input() + consent);
  }

  private DeviceProtocol vote(int index, SignedRequest request, Octets record, String... consents) {
    List<String> approvals =
        Stream.of(1, 2)
            .map(n -> RecordRequests.approval(Bench.TEST_RING, "agent-" + index + "-" + n, request))
            .toList();
    Plan plan = Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 3);
    return ask(
        Bench.device(index),
        Bench.prepare(
            request,
            plan,
            record,
            Stream.concat(approvals.stream(), Stream.of(consents)).toList()));
  }

  private ReshareMessage.Applied applied(String name) {
    return (ReshareMessage.Applied) reshare(name, new ReshareMessage.AskApplied());
  }

  @Test
  void declinesAMessageThatItCannotRead() throws Exception {
    start(4);

    for (String type : List.of("Deal", "Trial")) {
      DeviceProtocol reply = ask("device-4", new DeviceProtocol.Reshare(type, Octets.EMPTY));
      assertThat(ReshareMessage.of((DeviceProtocol.Reshare) reply))
          .isInstanceOfSatisfying(
              ReshareMessage.Declined.class,
              declined -> assertThat(declined.refusal().check()).startsWith("wire:"));
    }
  }

  private static Passphrase passphrase() {
    return Passphrase.of("for this test".getBytes(StandardCharsets.UTF_8));
  }

  private Path shares(String name) {
    return home.resolve(name + "-shares");
  }

  private ShareVault open(String name) {
    try (Passphrase passphrase = passphrase()) {
      return ShareVault.open(shares(name), ring, name, passphrase, Bench.ENGINE);
    }
  }

  @Test
  void aRefusedUnlockMessageIsLogged() throws IOException {
    start(4);
    ask(
        "device-4",
        new DeviceProtocol.Unlock(
            Bench.request("any").id(), "no request", Octets.EMPTY, List.of(), List.of()));
    kit.createTestProbe()
        .awaitAssert(
            TIMEOUT,
            Duration.ofMillis(10),
            () ->
                assertThat(home.resolve("device-4"))
                    .isDirectoryContaining(file ->
                        file.toFile().isFile()
                            && Assertions.contentOf(file.toFile()).contains("unlock:request")));
  }

  /** Starts a device with its shares of the main key. Device 4 has no share and no directory. */
  private void start(int index) throws IOException {
    start(index, index == 4 ? List.of() : List.of(MAIN));
  }

  private void start(int index, List<String> keys) throws IOException {
    String name = Bench.device(index);
    if (!keys.isEmpty()) {
      try (Passphrase passphrase = passphrase();
          VaultKey key = ShareSealing.newVault(passphrase, CHEAP, Bench.ENGINE)) {
        for (String held : keys) {
          for (var family : ring.key(held).orElseThrow().families().keySet()) {
            var share = Bench.TEST_RING.dealing(held).share(family, index);
            ShareVault.write(shares(name), held, Bench.party(index).serial(), share, key);
          }
        }
      }
    }
    DeviceLog.create(home.resolve(name), name, Bench.identity(index), clock);
    DeviceSetup setup =
        new DeviceSetup(
            name,
            ring.snapshot(),
            Bench.identity(index),
            Bench.agreement(index),
            open(name),
            new Folder(shares(name)),
            DeviceLog.open(home.resolve(name), name, Bench.identity(index), clock),
            coordinator,
            clock,
            new SecureRandom(),
            DeviceLimits.DEFAULT,
            Gate.ALWAYS,
            next -> {});
    devices.put(name, new Device(kit.spawn(SigningDevice.create(setup)), setup));
  }

  private Device device(String name) {
    return Objects.requireNonNull(devices.get(name));
  }

  private void apply(String record) {
    devices.forEach((name, device) -> {
      device.actor().tell(coordinator.seal(name, new DeviceProtocol.NextRecord(record)));
      kit.createTestProbe()
          .awaitAssert(
              TIMEOUT,
              Duration.ofMillis(10),
              () -> assertThat(device.setup().ring().hash()).isEqualTo(ring.hash()));
    });
  }

  /** Builds the message for device-4, which has index 3 in the new sharing. */
  private DeviceProtocol.Prepare prepare(PublicRecord sharing) {
    SignedRequest request = Bench.request("any");
    Plan plan = Bench.plan(sharing, SigningMode.PARALLEL, 1, 1, 3);
    Ring.KeySet key = ring.key(MAIN).orElseThrow();
    Octets header =
        new SessionHeaders(ring)
            .header(key, request.request(), request.id(), plan, OptionalInt.empty())
            .hash()
            .octets();
    return new DeviceProtocol.Prepare(
        request.id(),
        request.jws().text(),
        Octets.of(Bench.DOCUMENT),
        plan,
        header,
        Bench.approvals(request, 4));
  }

  private DeviceProtocol ask(String name, DeviceProtocol message) {
    device(name).actor().tell(coordinator.seal(name, message));
    try {
      return coordinator.receive();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private ReshareMessage reshare(String name, ReshareMessage message) {
    return ReshareMessage.of((DeviceProtocol.Reshare) ask(name, message.wire()));
  }

  private void assertOtherEpoch(String name, DeviceProtocol message) {
    assertThat(ask(name, message))
        .isInstanceOfSatisfying(
            Refused.class,
            refused -> {
              assertThat(refused.refusal().check()).isEqualTo("header:epoch");
              assertThat(refused.refusal().code()).isEqualTo(Refusal.Code.NOT_READY);
            });
  }
}
