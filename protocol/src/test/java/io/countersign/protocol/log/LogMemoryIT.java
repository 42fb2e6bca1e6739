package io.countersign.protocol.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests log snapshots: startup replays only what it needs, however long the log is. */
class LogMemoryIT {
  private static final long SEGMENT = 1_500;
  private static final int NODES = 3;

  private final TestNode cobalt = TestNode.quickCobalt();

  /** Returns a snapshot that keeps the latest head of each node. */
  private static LatestRecords heads() {
    return new LatestRecords(record -> Optional.of(record.text("node")));
  }

  private static LogEntry head(int n) {
    return LogEntry.of("head", Map.of("node", "node-" + n % NODES, "n", n));
  }

  private static List<Long> numbers(List<LogRecord> records) {
    return records.stream().map(record -> record.number("n")).toList();
  }

  private NodeLog open(LogStore store, List<LogRecord> read, Clock clock) throws IOException {
    LatestRecords heads = heads();
    NodeLog log =
        NodeLog.open(
            store,
            cobalt.owner(),
            clock,
            SEGMENT,
            record -> {
              read.add(record);
              heads.accept(record);
            });
    log.remember(heads);
    return log;
  }

  private MemoryStore logOf(int heads) throws IOException {
    MemoryStore store = new MemoryStore();
    try (NodeLog log = NodeLog.create(store, cobalt.owner(), TestNode.CLOCK, SEGMENT)) {
      log.remember(heads());
      for (int n = 1; n <= heads; n++) {
        log.commit(List.of(head(n)));
      }
    }
    return store;
  }

  @Test
  void aStartReadsWhatIsRememberedAndWhatCameLater() throws IOException {
    MemoryStore store = logOf(100);
    assertThat(store.segments).hasSizeGreaterThan(10);

    List<LogRecord> read = new ArrayList<>();
    open(store, read, TestNode.CLOCK).close();

    List<Long> numbers = numbers(read);
    assertThat(numbers).endsWith(100L).hasSizeLessThan(15).isSorted();
    assertThat(numbers).as("the latest of each node").containsSubsequence(98L, 99L, 100L);
    assertThat(read.get(0)).as("as it stood").isEqualTo(LogRecord.ofLine(read.get(0).line()));
    assertThat(
            LogVerification.of(
                store,
                cobalt.identity(),
                cobalt::verify,
                ReplayStart.FIRST,
                LogVerification.NO_VISITOR))
        .isInstanceOf(LogVerification.Sound.class);
  }

  @Test
  void withoutItAllIsRead() throws IOException {
    MemoryStore store = new MemoryStore();
    try (NodeLog log = NodeLog.create(store, cobalt.owner(), TestNode.CLOCK, SEGMENT)) {
      for (int n = 1; n <= 30; n++) {
        log.commit(List.of(head(n)));
      }
    }

    List<LogRecord> read = new ArrayList<>();
    open(store, read, TestNode.CLOCK).close();

    assertThat(read).hasSize(30);
  }

  /** A clock that ran ahead dropped state that has not really expired. */
  @Test
  void whatAClockWroteThatWasAheadIsPassedOver() throws IOException {
    MemoryStore store = logOf(20);
    Clock ahead = Clock.offset(TestNode.CLOCK, Duration.ofDays(400));
    try (NodeLog log = open(store, new ArrayList<>(), ahead)) {
      for (int n = 21; n <= 40; n++) {
        log.commit(List.of(head(n)));
      }
    }

    List<LogRecord> right = new ArrayList<>();
    open(store, right, TestNode.CLOCK).close();
    List<LogRecord> later = new ArrayList<>();
    open(store, later, ahead).close();

    assertThat(numbers(right)).contains(21L, 30L, 40L);
    assertThat(numbers(later)).endsWith(40L).doesNotContain(21L, 30L);
  }

  @ParameterizedTest
  @EnumSource(DyingStore.Step.class)
  void nothingIsForgottenWhereverTheProcessDies(DyingStore.Step step) throws IOException {
    MemoryStore store = logOf(1);
    long certain = 1;
    for (int life = 1; life <= 60; life++) {
      List<LogRecord> read = new ArrayList<>();
      try (NodeLog log = open(new DyingStore(store, step, 1 + life % 4), read, TestNode.CLOCK)) {
        List<Long> numbers = numbers(read);
        long last = numbers.get(numbers.size() - 1);
        assertThat(last).as("life %d", life).isBetween(certain, certain + 1);
        for (long n = Math.max(1, last - NODES + 1); n <= last; n++) {
          assertThat(numbers).as("life %d", life).contains(n);
        }
        certain = last;
        while (certain < last + 10) {
          log.commit(List.of(head((int) certain + 1)));
          certain++;
        }
      } catch (DyingStore.Died died) {
        assertThat(certain).isPositive();
      }
    }
    assertThat(certain).isGreaterThan(60);
    assertThat(store.segments).hasSizeGreaterThan(10);
  }

  /** Otherwise anyone who can write to the disk could make a device forget what it signed. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMemoryThatTheNodeDidNotSealIsNotBelieved(boolean ended) throws IOException {
    MemoryStore store = logOf(7);
    LogHead head;
    try (NodeLog log = open(store, new ArrayList<>(), TestNode.CLOCK)) {
      head = log.head();
    }
    LogRecord memory =
        new LogRecord(
            head.n() + 1,
            TestNode.CLOCK.instant(),
            head.hash(),
            LogRecord.MEMORY,
            Optional.empty(),
            LogRecord.snapshotEndBody(head.n() + 1));
    byte[] line = LogLines.render(memory);
    LogRecord open =
        new LogRecord(
            head.n() + 2,
            memory.at(),
            Seals.hash(line),
            LogRecord.SEAL,
            Optional.empty(),
            Map.of(Seals.SIGNATURE, Seals.encode(new byte[Seals.SIGNATURE_OCTETS])));
    String forged = new String(line, StandardCharsets.US_ASCII) + "\n" + open.line();
    int next = store.segments.size() + 1;
    store.segments.put(next, (forged + (ended ? "\n" : "")).getBytes(StandardCharsets.US_ASCII));

    List<LogRecord> read = new ArrayList<>();
    if (ended) {
      assertThatExceptionOfType(LogDamaged.class)
          .isThrownBy(() -> open(store, read, TestNode.CLOCK));
    } else {
      open(store, read, TestNode.CLOCK).close();
      assertThat(numbers(read)).contains(5L, 6L, 7L);
    }
  }

  /** Everything that remains is validly sealed by the node. */
  @Test
  void aMemoryWhoseBeginningWasCutOffIsNotBelieved() throws IOException {
    MemoryStore store = logOf(100);
    int last = store.segments.size();
    List<String> lines = lines(store, last);
    int cut = 0;
    while (!lines.get(cut).contains("\"first\"")) {
      cut++;
    }
    assertThat(cut).isEqualTo(NODES);
    put(store, last, lines.subList(cut, lines.size()));

    assertThatExceptionOfType(LogDamaged.class)
        .isThrownBy(() -> open(store, new ArrayList<>(), TestNode.CLOCK));
  }

  /** An attacker can move segment boundaries without changing any line. */
  @Test
  void norIsOneOfWhichAPartWasMovedToTheFileBefore() throws IOException {
    MemoryStore store = new MemoryStore();
    int all = LogLimits.BATCH_RECORDS + 100;
    try (NodeLog log = NodeLog.create(store, cobalt.owner(), TestNode.CLOCK, 300_000)) {
      log.remember(heads());
      for (int from = 0; store.segments.size() < 2; from += 100) {
        List<LogEntry> some = new ArrayList<>();
        for (int n = from; n < from + 100; n++) {
          some.add(LogEntry.of("head", Map.of("node", "node " + n % all, "n", n)));
        }
        log.commit(some);
      }
    }
    List<String> before = lines(store, 1);
    List<String> lines = lines(store, 2);
    int seal = 0;
    while (!lines.get(seal).contains("\"seal\"")) {
      seal++;
    }
    assertThat(seal).isEqualTo(LogLimits.BATCH_RECORDS);
    before.addAll(lines.subList(0, seal + 1));
    put(store, 1, before);
    put(store, 2, lines.subList(seal + 1, lines.size()));

    List<LogRecord> read = new ArrayList<>();
    open(store, read, TestNode.CLOCK).close();

    assertThat(read.stream().map(record -> record.text("node")).distinct()).hasSize(all);
  }

  /** However the files are renamed, startup restores the full state or fails. */
  @Test
  void otherNumbersOfFilesHideNothing(@TempDir Path parent) throws IOException {
    MemoryStore store = logOf(100);
    byte[] last = store.octets(store.segments.size());
    Path folder = Files.createDirectory(parent.resolve("log"));
    for (int number = 0; number <= 2; number++) {
      MemoryStore renamed = new MemoryStore();
      renamed.segments.put(0, new byte[0]);
      renamed.segments.put(number, last);
      assertKnowsAllOrNothing(renamed);

      try (var files = Files.newDirectoryStream(folder)) {
        for (Path file : files) {
          Files.delete(file);
        }
      }
      Files.write(folder.resolve("log-000000.jsonl"), new byte[0]);
      Files.write(folder.resolve("log-00000%d.jsonl".formatted(number)), last);
      assertThatExceptionOfType(LogDamaged.class)
          .isThrownBy(() -> open(FileLogStore.open(folder), new ArrayList<>(), TestNode.CLOCK));
    }
  }

  private void assertKnowsAllOrNothing(MemoryStore store) throws IOException {
    List<LogRecord> read = new ArrayList<>();
    try (NodeLog log = open(store, read, TestNode.CLOCK)) {
      assertThat(numbers(read)).contains(98L, 99L, 100L);
      assertThat(log.head().n()).isPositive();
    } catch (LogDamaged refused) {
      assertThat(refused).hasMessageContaining("segment");
    }
  }

  /** An untrusted file server may return different content on each read. */
  @Test
  void whatIsReadMustBeWhatWasFound() throws IOException {
    MemoryStore store = logOf(100);
    int last = store.segments.size();
    byte[] whole = store.octets(last);
    LogStore changing =
        new FailingStore(store) {
          private int reads;

          @Override
          public InputStream read(int segment, long from) throws IOException {
            store.segments.put(last, reads++ == 0 ? whole : new byte[0]);
            return super.read(segment, from);
          }
        };

    assertThatExceptionOfType(LogDamaged.class)
        .isThrownBy(() -> open(changing, new ArrayList<>(), TestNode.CLOCK));
  }

  /** The node's state may then include unlogged actions, or have expired too early. */
  @Test
  void nothingUnloggedIsRememberedAfterAFailureNorAnythingByAClockThatWasAhead()
      throws IOException {
    MemoryStore store = logOf(1);
    FailingStore disk = new FailingStore(store);
    try (NodeLog log = open(disk, new ArrayList<>(), TestNode.CLOCK)) {
      log.remember(heads().and(new AheadOfTheLog()));
      disk.writesFail = true;
      assertThatExceptionOfType(LogUnwritable.class).isThrownBy(() -> log.commit(List.of(head(1))));
      disk.writesFail = false;
      for (int n = 2; n <= 20; n++) {
        log.commit(List.of(head(n)));
      }
    }
    assertThat(memories(store)).isZero();

    Instant[] now = {TestNode.CLOCK.instant().plusSeconds(3600)};
    Clock clock = new SetClock(now);
    try (NodeLog log = open(store, new ArrayList<>(), clock)) {
      now[0] = TestNode.CLOCK.instant();
      for (int n = 21; n <= 40; n++) {
        log.commit(List.of(head(n)));
      }
      assertThat(memories(store)).isZero();
      now[0] = TestNode.CLOCK.instant().plusSeconds(7200);
      for (int n = 41; n <= 60; n++) {
        log.commit(List.of(head(n)));
      }
    }
    assertThat(memories(store)).isPositive();
  }

  private static long memories(MemoryStore store) {
    return store.segments().stream()
        .flatMap(segment -> lines(store, segment).stream())
        .filter(line -> line.contains("\"first\""))
        .count();
  }

  private static final class SetClock extends Clock {
    private final Instant[] now;

    SetClock(Instant[] now) {
      this.now = now;
    }

    @Override
    public Instant instant() {
      return now[0];
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  private static List<String> lines(MemoryStore store, int segment) {
    String text = new String(store.octets(segment), StandardCharsets.US_ASCII);
    return new ArrayList<>(text.lines().toList());
  }

  private static void put(MemoryStore store, int segment, List<String> lines) {
    String text = String.join("\n", lines) + "\n";
    store.segments.put(segment, text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Segments that startup skips are left to audits; everything that it reads is sealed. */
  @Test
  void damageIsFoundWhereAStartReads() throws IOException {
    MemoryStore store = logOf(100);
    int last = store.segments.size();
    alter(store, 2);
    open(store, new ArrayList<>(), TestNode.CLOCK).close();
    assertThat(
            LogVerification.of(
                store,
                cobalt.identity(),
                cobalt::verify,
                ReplayStart.FIRST,
                LogVerification.NO_VISITOR))
        .isInstanceOf(LogVerification.Damaged.class);

    alter(store, last);
    assertThatExceptionOfType(LogDamaged.class)
        .isThrownBy(() -> open(store, new ArrayList<>(), TestNode.CLOCK));
  }

  /**
   * Changes a node name in a segment's first snapshot entry, as an attacker without the key would.
   */
  private static void alter(MemoryStore store, int segment) {
    String text = new String(store.octets(segment), StandardCharsets.US_ASCII);
    String altered = text.replaceFirst("node-[0-9]", "node-7");
    assertThat(altered).isNotEqualTo(text);
    store.segments.put(segment, altered.getBytes(StandardCharsets.US_ASCII));
  }

  /** The failure strikes at each position in a segment, and so also at its snapshot. */
  @Test
  void snapshotsOfLoggedEntriesGoOnAfterAFailure() throws IOException {
    for (int before = 1; before <= 12; before++) {
      MemoryStore store = logOf(before);
      FailingStore disk = new FailingStore(store);
      try (NodeLog log = open(disk, new ArrayList<>(), TestNode.CLOCK)) {
        disk.writesFail = true;
        assertThatExceptionOfType(LogUnwritable.class)
            .isThrownBy(() -> log.commit(List.of(head(999))));
        assertThat(log.pendingWrite()).isEmpty();
        disk.writesFail = false;
        for (int n = 21; n <= 60; n++) {
          log.commit(List.of(head(n)));
        }
      }

      List<LogRecord> read = new ArrayList<>();
      open(store, read, TestNode.CLOCK).close();
      assertThat(numbers(read)).contains(58L, 59L, 60L).doesNotContain(21L, 999L);
    }
  }

  /** Stands for a device's ledger, which changes before the log does. */
  private static final class AheadOfTheLog implements LogMemory {
    @Override
    public void accept(LogRecord record) {}

    @Override
    public Optional<Stream<LogRecord>> records(Instant now) {
      return Optional.of(Stream.of(LogRecord.of(now, head(999))));
    }
  }
}
