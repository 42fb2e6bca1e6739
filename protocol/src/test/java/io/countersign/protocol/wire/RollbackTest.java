package io.countersign.protocol.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LatestRecords;
import io.countersign.protocol.log.LogDamaged;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.log.Rollback;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log that has lost entries halts its node until an operator accepts that (I7, I9). */
class RollbackTest {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final Ring.Party SELF = RING.ring().party("device-1").orElseThrow();
  private static final LogOwner OWNER =
      new LogOwner(
          new NodeIdentity(SELF.name(), SELF.serial()),
          RING.identity(SELF.name())::sign,
          SELF::verify);
  private static final Clock CLOCK =
      Clock.fixed(Instant.parse("2026-11-21T09:00:00Z"), ZoneOffset.UTC);

  private final Path root;
  private final Path newest;
  private final Path old;

  /** The heads that the node signed after the old copy was made. */
  private final List<HeadStatement> lost = new ArrayList<>();

  RollbackTest(@TempDir Path root) throws IOException {
    this.root = root;
    newest = root.resolve("newest");
    try (NodeLog log = NodeLog.create(newest, OWNER, CLOCK)) {
      write(log, "before");
      old = copy(newest, "old");
      for (int i = 0; i < 5; i++) {
        lost.add(write(log, "vote"));
      }
    }
  }

  @Test
  void theHaltLastsAcrossRestarts() throws IOException {
    halt(old, lost.get(0));

    for (int start = 0; start < 3; start++) {
      assertThatThrownBy(() -> open(old))
          .isInstanceOf(LogDamaged.class)
          .hasMessageContainingAll("rolled back", "coordinator", "node accept-rollback");
    }
  }

  @Test
  void aCopyThatHasOutgrownTheLostHeadHaltsToo() throws IOException {
    try (NodeLog log = open(old)) {
      while (log.head().n() <= lost.get(4).n()) {
        write(log, "started");
      }
    }

    halt(old, lost.get(4));
  }

  @Test
  void theHaltIsNotHiddenByLaterSegments() throws IOException {
    try (NodeLog log = NodeLog.open(FileLogStore.open(old), OWNER, CLOCK, 1, record -> {})) {
      log.remember(new LatestRecords(NodeNotices::topic));
      assertThatThrownBy(() -> show(log, lost.get(4))).isInstanceOf(OwnHead.RolledBack.class);
      write(log, "late");
      write(log, "late");
    }

    assertThatThrownBy(() -> open(old)).hasMessageContaining("rolled back");
  }

  @Test
  void noReplayedOrForgedHeadHaltsASoundLog() throws IOException {
    HeadStatement real = lost.get(4);
    HeadStatement ofAnother =
        HeadStatement.sign(
            OWNER.identity(), new LogHead(99, real.hash().hex()), RING.identity("device-2")::sign);
    try (NodeLog log = open(newest)) {
      lost.forEach(head -> show(log, head));
      show(log, ofAnother);
      show(log, new HeadStatement(SELF.name(), 99, real.hash(), real.signature()));
      show(log, new HeadStatement(SELF.name(), real.n(), lost.get(0).hash(), real.signature()));
      show(log, HeadStatement.NONE);
      // Only the first head of this node is verified, however many a message has.
      HeadStatement forged = new HeadStatement(SELF.name(), 99, real.hash(), real.signature());
      OwnHead.require("coordinator", List.of(forged, head(999)), SELF, log);
    }

    assertThat(Rollback.pending(FileLogStore.open(newest), OWNER, CLOCK)).isEmpty();
  }

  @Test
  void aWriteThatAPowerCutInterruptedIsNoRollback() throws IOException {
    Files.writeString(newest.resolve("log-000001.jsonl"), "{\"n\":15,", StandardOpenOption.APPEND);

    try (NodeLog log = open(newest)) {
      assertThat(log.torn()).isPresent();
      lost.forEach(head -> show(log, head));
    }
  }

  @Test
  void anAcceptedLossIsLoggedAndCannotBeReplayed() throws IOException {
    halt(old, lost.get(4));

    assertThat(accept(old)).map(Rollback::shownBy).contains("coordinator");

    List<LogRecord> records = new ArrayList<>();
    try (NodeLog log = NodeLog.open(old, OWNER, CLOCK, records::add)) {
      lost.forEach(head -> show(log, head));
      assertThat(log.head().n()).as("witnesses see a newer head").isGreaterThan(lost.get(4).n());
    }
    LogRecord last = records.get(records.size() - 1);
    assertThat(last.kind()).isEqualTo(Rollback.ACCEPTED);
    assertThat(last.body()).containsEntry("user", "ada").containsEntry("reason", "disk died");
  }

  @Test
  void aRestoreIsSettledOnceWithEachCoordinator() throws IOException {
    try (NodeLog log = open(old)) {
      log.commit(List.of(new Restoration("id", "copy", "ada").entry()));
    }

    try (NodeLog log = open(old)) {
      OwnHead.require("standby", List.of(lost.get(0)), SELF, log);
      OwnHead.require("serving", List.of(lost.get(4)), SELF, log);
      assertThat(log.head().n()).isGreaterThan(lost.get(4).n());

      HeadStatement ofAClone = head(999);
      assertThatThrownBy(() -> OwnHead.require("standby", List.of(ofAClone), SELF, log))
          .isInstanceOf(OwnHead.RolledBack.class);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, Integer.MAX_VALUE}) // With segments of one byte, a snapshot is replayed.
  void aCoordinatorsTurnOutlastsARestart(long segmentOctets) throws IOException {
    markRestored(old);
    LatestRecords memory = new LatestRecords(NodeNotices::topic);
    try (NodeLog log =
        NodeLog.open(FileLogStore.open(old), OWNER, CLOCK, segmentOctets, memory::accept)) {
      log.remember(memory);
      show(log, lost.get(0));
      for (int i = 0; i < 20; i++) {
        write(log, "started");
      }
    }

    try (NodeLog log = open(old)) {
      OwnHead.require("late", List.of(head(500)), SELF, log);
      assertThat(log.head().n()).isGreaterThan(500);
    }

    halt(old, head(999));
  }

  @Test
  void aRestoreExcusesNoCoordinatorThatIsFirstSeenWeeksLater() throws IOException {
    markRestored(old);
    try (NodeLog log = open(old)) {
      show(log, lost.get(0));
    }

    try (NodeLog log =
        NodeLog.open(old, OWNER, Clock.offset(CLOCK, Duration.ofDays(8)), record -> {})) {
      assertThatThrownBy(() -> OwnHead.require("added", List.of(head(999)), SELF, log))
          .isInstanceOf(OwnHead.RolledBack.class);
    }
  }

  /** Returns a signed head that no log of this test has. */
  private static HeadStatement head(long n) {
    return HeadStatement.sign(OWNER.identity(), new LogHead(n, "a".repeat(64)), OWNER.signer());
  }

  @Test
  void aSecondRollbackAfterAnAcceptedOneHaltsAgain() throws IOException {
    halt(old, lost.get(4));
    accept(old);
    Path second = copy(old, "second");
    HeadStatement later;
    try (NodeLog log = open(old)) {
      later = write(log, "vote");
    }

    halt(second, later);
  }

  @Test
  void nothingCanBeAcceptedInAdvance() throws IOException {
    assertThat(accept(old)).isEmpty();

    halt(old, lost.get(0));
  }

  @Test
  void aRestoredLogAcceptsItsFirstRollbackOnly() throws IOException {
    markRestored(old);
    HeadStatement later;
    Path again;
    try (NodeLog log = open(old)) {
      show(log, lost.get(4));
      lost.forEach(head -> show(log, head));
      assertThat(log.head().n()).isGreaterThan(lost.get(4).n());
      again = copy(old, "again");
      later = write(log, "vote");
    }

    halt(again, later);
  }

  @Test
  void aRestoreThatLostNothingExcusesNoLaterRollback() throws IOException {
    markRestored(newest);
    HeadStatement later;
    Path again;
    try (NodeLog log = open(newest)) {
      show(log, lost.get(4));
      again = copy(newest, "again");
      later = write(log, "vote");
    }

    halt(again, later);
  }

  @Test
  void aRestoreIsRememberedAcrossSnapshots() throws IOException {
    markRestored(old);
    LatestRecords memory = new LatestRecords(NodeNotices::topic);
    try (NodeLog log = NodeLog.open(FileLogStore.open(old), OWNER, CLOCK, 1, memory::accept)) {
      log.remember(memory);
      write(log, "late");
    }

    try (NodeLog log = open(old)) {
      assertThat(log.restoration().map(Restoration::id)).contains("id");
    }
  }

  private static void markRestored(Path folder) throws IOException {
    try (NodeLog log = open(folder)) {
      log.commit(List.of(new Restoration("id", "copy", "ada").entry()));
    }
  }

  private static Optional<Rollback> accept(Path folder) throws IOException {
    return Rollback.accept(FileLogStore.open(folder), OWNER, CLOCK, "ada", "disk died");
  }

  private static void halt(Path folder, HeadStatement head) throws IOException {
    try (NodeLog log = open(folder)) {
      assertThatThrownBy(() -> show(log, head)).isInstanceOf(OwnHead.RolledBack.class);
    }
  }

  private static void show(NodeLog log, HeadStatement head) {
    OwnHead.require("coordinator", List.of(head), SELF, log);
  }

  private static NodeLog open(Path folder) throws IOException {
    return NodeLog.open(folder, OWNER, CLOCK, record -> {});
  }

  private static HeadStatement write(NodeLog log, String kind) throws IOException {
    log.commit(List.of(LogEntry.of(kind, Map.of())));
    return HeadStatement.sign(OWNER.identity(), log.head(), OWNER.signer());
  }

  private Path copy(Path from, String name) throws IOException {
    Path to = Files.createDirectory(root.resolve(name));
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".jsonl")).toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
    return to;
  }
}
