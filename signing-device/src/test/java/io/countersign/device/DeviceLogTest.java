package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.ledger.ConfigCommitment;
import io.countersign.device.internal.ledger.DeviceEvent;
import io.countersign.device.internal.ledger.OpenRequest;
import io.countersign.device.internal.log.EventWriter;
import io.countersign.device.internal.log.LedgerReplay;
import io.countersign.device.internal.log.LedgerSnapshot;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LatestRecords;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogLimits;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that replaying a long log needs little memory. */
class DeviceLogTest {
  private static final SignedRequest ANY = Bench.request("any");
  private static final HeaderHash H = new HeaderHash(Octets.of(new byte[HeaderHash.LENGTH]));
  private final Clock clock = Clock.fixed(Bench.NOW, ZoneOffset.UTC);

  @Test
  void keepsTheMemoryOfALongLogAndNoneOfItsRecords() throws Exception {
    GatedLogStore store = new GatedLogStore();
    NodeLog log =
        NodeLog.create(
            store, DeviceLog.owner(Bench.device(1), Bench.identity(1)), clock, Long.MAX_VALUE);
    log.commit(List.of(voteFor(ANY)));
    for (int batch = 0; batch < 200; batch++) {
      log.commit(notices(100));
    }
    SignedRequest last = Bench.request("any");
    log.commit(List.of(voteFor(last)));

    DeviceLog opened = DeviceLog.open(store, Bench.device(1), Bench.identity(1), clock);

    for (Field field : DeviceLog.class.getDeclaredFields()) {
      assertThat(Collection.class.isAssignableFrom(field.getType())).as("%s", field).isFalse();
    }
    AttemptLedger ledger = opened.handOverLedger();
    assertThat(ledger.requests()).isEqualTo(2);
    assertThat(ledger.attempt(ANY.id(), 1)).isPresent();
    assertThat(ledger.attempt(last.id(), 1)).isPresent();
    assertThatThrownBy(opened::handOverLedger).isInstanceOf(IllegalStateException.class);
    opened.close();
  }

  @Test
  @Tag("slow")
  void forgetsWhileItReadsWhatWasOverWhenARecordWasWritten() {
    LedgerReplay replay = new LedgerReplay(DeviceLimits.DEFAULT, clock);
    Instant begun = Bench.NOW.minusSeconds(100L * 3600);
    int most = 0;
    for (int hour = 0; hour < 100; hour++) {
      Instant at = begun.plusSeconds(3600L * hour);
      for (int i = 0; i < 50; i++) {
        replay.accept(record(at, voteFor(request(at, i))));
        most = Math.max(most, replay.ledger().requests());
      }
    }

    // Requests are valid for an hour, and a sweep runs every twenty hours.
    assertThat(most).isLessThanOrEqualTo(LedgerReplay.STRIDE + 100);
    assertThat(replay.ledger().attempts()).isEqualTo(replay.ledger().requests());
  }

  @Test
  void aClockThatWasAheadMakesNothingForgotten() {
    LedgerReplay replay = new LedgerReplay(DeviceLimits.DEFAULT, clock);
    replay.accept(record(Bench.NOW, voteFor(ANY)));
    for (int i = 0; i < LedgerReplay.STRIDE; i++) {
      replay.accept(record(Bench.NOW.plusSeconds(864_000), notices(1).get(0)));
    }

    assertThat(replay.ledger().attempt(ANY.id(), 1)).isPresent();
  }

  @Test
  void neitherDoesAClockThatIsAheadNow() {
    Clock ahead = Clock.fixed(Bench.NOW.plusSeconds(864_000), ZoneOffset.UTC);
    LedgerReplay replay = new LedgerReplay(DeviceLimits.DEFAULT, ahead);
    replay.accept(record(Bench.NOW, voteFor(ANY)));
    for (int i = 0; i < LedgerReplay.STRIDE; i++) {
      replay.accept(record(Bench.NOW, notices(1).get(0)));
    }

    assertThat(replay.ledger().attempt(ANY.id(), 1)).isPresent();
  }

  /** Even after years a device starts quickly and reuses no attempt number. */
  @Test
  void aStartReadsTheLastSegmentAloneAndRefusesWhatWasAnsweredBefore(@TempDir Path parent)
      throws IOException {
    Path folder = parent.resolve("log");
    DeviceLog.create(folder, Bench.device(1), Bench.identity(1), clock);
    List<SignedRequest> requests = new ArrayList<>();
    try (DeviceLog log = open(folder)) {
      AttemptLedger ledger = log.handOverLedger();
      for (int i = 0; i < 40; i++) {
        SignedRequest request = request(Bench.NOW, i);
        requests.add(request);
        ledger = ledger.with(voted(request));
        log.setLedger(ledger);
        log.append(List.of(voteFor(request))).toCompletableFuture().join();
      }
    }
    assertThat(folder.toFile().list()).hasSizeGreaterThan(5);

    try (DeviceLog again = open(folder)) {
      AttemptLedger ledger = again.handOverLedger();
      assertThat(ledger.requests()).isBetween(1, 10);
      for (SignedRequest request : requests) {
        boolean known = ledger.attempt(request.id(), 1).isPresent();
        assertThat(known || ledger.done().highest(request.id()) == 1).isTrue();
      }
      assertThat(ledger.done().highest(ANY.id())).isZero();
    }
  }

  /** Otherwise a clock that was briefly ahead would make it forget requests permanently. */
  @Test
  void whatHasForgottenTooMuchIsNotRemembered() {
    AttemptLedger ledger = AttemptLedger.EMPTY.with(voted(ANY));
    LedgerSnapshot memory = new LedgerSnapshot(ledger, new LatestRecords(LedgerSnapshot::topic));
    assertThat(memory.records(Bench.NOW)).isPresent();

    memory.setLedger(ledger.forget(Bench.NOW.plusSeconds(864_000)));
    assertThat(memory.records(Bench.NOW)).isEmpty();
  }

  @Test
  void aPromiseAndAllThatIsRefusedComeBackAsTheyWere() {
    AttemptLedger ledger =
        AttemptLedger.EMPTY
            .withForgotten(1_700_000_000)
            .with(new ConfigCommitment(7, ANY.id(), ids(450), 1_800_000_000, true));
    for (Octets id : ids(5_000)) {
      ledger = ledger.with(ledger.done().with(id, Bench.NOW.getEpochSecond() + 3600, 3));
    }

    AttemptLedger read = reread(ledger);

    assertThat(read.promise()).isEqualTo(ledger.promise());
    assertThat(read.forgottenUntil()).isEqualTo(1_700_000_000);
    assertThat(read.finished()).isEqualTo(5_000);
    for (Octets id : ids(5_000)) {
      assertThat(read.done().highest(id)).isEqualTo(3);
    }
  }

  /** Otherwise one high attempt number would block the request for all coordinators. */
  @Test
  void aHighNumberOfAnAttemptTakesNoLowerOneFromOthersLater() {
    DeviceEvent.Voted far = voted(ANY, 1_000_000);
    SignedRequest other = Bench.request("any");

    AttemptLedger read = reread(AttemptLedger.EMPTY.with(far).with(voted(other)));

    assertThat(read.done().highest(other.id())).isEqualTo(1);
    OpenRequest open = read.request(ANY.id()).orElseThrow();
    assertThat(open.isRetired(1_000_000)).isTrue();
    assertThat(open.isRetired(1)).isFalse();
    assertThat(read.attempts()).isZero();
  }

  private static AttemptLedger reread(AttemptLedger ledger) {
    AttemptLedger read = AttemptLedger.EMPTY;
    for (LogEntry entry : LedgerSnapshot.entries(ledger).toList()) {
      LogRecord record = LogRecord.of(Bench.NOW, entry);
      assertThat(record.line().length()).isLessThan(LogLimits.TEXT_CHARS);
      read = LedgerSnapshot.restored(read, record);
    }
    return read;
  }

  private static Set<Octets> ids(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Octets.of(new byte[] {(byte) i, (byte) (i >> 8)}).sha256())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private DeviceLog open(Path folder) throws IOException {
    return DeviceLog.open(
        FileLogStore.open(folder), Bench.device(1), Bench.identity(1), clock, 10_000);
  }

  @Test
  void doesNotActOnARecordThatItCannotRead() throws IOException {
    GatedLogStore store = new GatedLogStore();
    NodeLog log =
        NodeLog.create(
            store, DeviceLog.owner(Bench.device(1), Bench.identity(1)), clock, Long.MAX_VALUE);
    log.commit(List.of(LogEntry.of("later-kind", ANY.id().hex(), Map.of("attempt", 1))));

    DeviceLog opened = DeviceLog.open(store, Bench.device(1), Bench.identity(1), clock);

    assertThatThrownBy(opened::handOverLedger)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("later-kind");
    opened.close();
  }

  private static SignedRequest request(Instant at, int nonce) {
    SigningRequest r = ANY.request();
    return Bench.sign(
        new SigningRequest(
            r.v(),
            r.key(),
            r.purpose(),
            r.alg(),
            r.mode(),
            r.digest(),
            r.size(),
            r.name(),
            r.form(),
            r.requester(),
            at.getEpochSecond(),
            at.getEpochSecond() + 3600,
            "%032x".formatted(nonce)));
  }

  private static LogEntry voteFor(SignedRequest request) {
    return EventWriter.entry(voted(request));
  }

  private static DeviceEvent.Voted voted(SignedRequest request) {
    return voted(request, 1);
  }

  private static DeviceEvent.Voted voted(SignedRequest request, int attempt) {
    return new DeviceEvent.Voted(
        request,
        List.of(),
        Bench.plan(request, SigningMode.PARALLEL, attempt, 1, 2, 4),
        H,
        1,
        Octets.of(new byte[64]),
        0,
        Bench.NOW,
        Optional.empty());
  }

  private static List<LogEntry> notices(int count) {
    List<LogEntry> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      entries.add(EventWriter.entry(new DeviceEvent.BadMessage("envelope:form", "number " + i)));
    }
    return entries;
  }

  private static LogRecord record(Instant at, LogEntry entry) {
    return new LogRecord(1, at, "0".repeat(64), entry.kind(), entry.request(), entry.body());
  }
}
