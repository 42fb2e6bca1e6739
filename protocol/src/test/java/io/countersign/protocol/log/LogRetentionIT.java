package io.countersign.protocol.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.io.ClockBehind;
import io.countersign.protocol.log.LogVerification.Damaged;
import io.countersign.protocol.log.LogVerification.Result;
import io.countersign.protocol.log.LogVerification.Sound;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A quiet log whose segments end, and are archived, by their age. */
class LogRetentionIT {
  private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");
  private static final Duration WEEK = Duration.ofDays(7);
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final Ring.Party NODE = MADE.ring().party("device-1").orElseThrow();
  private static final LogOwner OWNER =
      new LogOwner(
          new NodeIdentity(NODE.name(), NODE.serial()),
          MADE.identity(NODE.name())::sign,
          NODE::verify);

  @TempDir Path folder;
  @TempDir Path elsewhere;

  private static Clock at(int week) {
    return Clock.fixed(START.plus(WEEK.multipliedBy(week)), ZoneOffset.UTC);
  }

  /** Starts the node, logs one entry and stops it. Week W is in segment W + 1. */
  private static LogHead live(Path log, int week) throws IOException {
    if (week == 0) {
      NodeLog.create(log, OWNER, at(0)).close();
    }
    LatestRecords memory = memory();
    try (NodeLog open =
        NodeLog.open(
            FileLogStore.open(log, WEEK, /* settles= */ true),
            OWNER,
            at(week),
            LogLimits.SEGMENT_OCTETS,
            memory::accept)) {
      open.remember(memory);
      open.commit(List.of(LogEntry.of("vote", Map.of("week", "week-" + week))));
      return open.head();
    }
  }

  private static LogHead liveUpTo(Path log, int last) throws IOException {
    for (int week = 0; week < last; week++) {
      live(log, week);
    }
    return live(log, last);
  }

  private static LatestRecords memory() {
    return new LatestRecords(record -> Optional.of(record.text("week")));
  }

  private static long remembered(Path log, int week) throws IOException {
    LatestRecords memory = memory();
    NodeLog.open(log, OWNER, at(week), memory::accept).close();
    return memory.stream().count();
  }

  /** Archives up to that week, four weeks later. */
  private static int archive(Path log, int week, Runnable step) throws IOException {
    return LogArchive.moveOlder(
        log,
        OWNER.identity(),
        OWNER.verifier(),
        at(week + 4).instant(),
        WEEK.multipliedBy(4),
        step);
  }

  private static Result verified(Path log, Path... archives) throws IOException {
    return LogArchive.verifyWhole(
        log, List.of(archives), OWNER.identity(), OWNER.verifier(), LogVerification.NO_VISITOR);
  }

  private static List<Integer> liveSegments(Path log) throws IOException {
    try (FileLogStore store = FileLogStore.readOnly(log)) {
      return store.live();
    }
  }

  private Path archived(int segment) {
    return FileLogStore.file(folder.resolve(LogArchive.FOLDER), segment);
  }

  private static void alter(Path file) throws IOException {
    Files.writeString(file, Files.readString(file).replace("week-0", "week-9"));
  }

  @Test
  void theLiveFilesStopGrowingAndTheNodeNeedsNoOthers() throws IOException {
    for (int week = 0; week < 12; week++) {
      live(folder, week);
      archive(folder, week - 2, () -> {});
    }

    assertThat(liveSegments(folder)).containsExactly(1, 10, 11, 12);
    assertThat(verified(folder)).isInstanceOf(Sound.class);
    Files.move(folder.resolve(LogArchive.FOLDER), elsewhere.resolve("tape"));
    assertThat(remembered(folder, 12)).isEqualTo(12);
    assertThat(LogArchive.absent(folder)).hasSize(8);
  }

  @Test
  void aCrashAfterAnyStepLosesNothing() throws IOException {
    int steps = 1 + 2 + 2 * 4; // The directory, the first file's copy, and two moves.
    for (int crash = 1; crash <= steps; crash++) {
      Path log = folder.resolve("log-" + crash);
      LogHead head = liveUpTo(log, 3);
      AtomicInteger left = new AtomicInteger(crash);
      Runnable step =
          () -> {
            if (left.decrementAndGet() == 0) {
              throw new CancellationException();
            }
          };
      assertThatThrownBy(() -> archive(log, 3, step)).isInstanceOf(CancellationException.class);

      assertThat(((Sound) verified(log)).head()).isEqualTo(head);
      assertThat(LogArchive.verify(log, OWNER.identity(), OWNER.verifier()))
          .isInstanceOf(Sound.class);
      assertThat(remembered(log, 3)).isEqualTo(4);
      assertThat(archive(log, 3, () -> {}) == 0).isEqualTo(crash == steps);
      assertThat(liveSegments(log)).containsExactly(1, 4);
      assertThat(((Sound) verified(log)).head()).isEqualTo(head);
    }
  }

  @Test
  void aRemovedOrAlteredArchiveIsNamed() throws IOException {
    liveUpTo(folder, 4);
    archive(folder, 4, () -> {});
    Path moved = Files.move(archived(3), FileLogStore.file(elsewhere, 3));

    assertThat(((Damaged) verified(folder)).file()).isEqualTo(archived(3).toString());
    assertThat(verified(folder, elsewhere)).isInstanceOf(Sound.class);
    alter(archived(1));
    assertThat(((Damaged) verified(folder, elsewhere)).file()).isEqualTo(archived(1).toString());
    alter(moved);
    assertThat(((Damaged) verified(folder, elsewhere)).file()).isEqualTo(moved.toString());
  }

  @Test
  void anAlteredSegmentStaysWhereItIs() throws IOException {
    liveUpTo(folder, 4);
    alter(FileLogStore.file(folder, 3));

    assertThatThrownBy(() -> archive(folder, 4, () -> {})).hasMessageContaining("log-000003");
    assertThat(liveSegments(folder)).hasSize(5);
  }

  @Test
  void afterTheClockWasAheadTheNodeReadsTheArchiveOrDoesNotStart() throws IOException {
    liveUpTo(folder, 4);
    archive(folder, 4, () -> {});

    assertThat(remembered(folder, 1)).isEqualTo(5);
    Files.delete(archived(3));
    assertThatThrownBy(() -> remembered(folder, 1))
        .isInstanceOf(ClockBehind.class)
        .hasMessageContainingAll(
            "clock shows 2027-01-08", "reached 2027-01-29", archived(3).toString());
    assertThat(remembered(folder, 4)).isEqualTo(5);
  }

  @Test
  void theFirstFileAndTheArchiveAloneAreNoLog() throws IOException {
    liveUpTo(folder, 3);
    archive(folder, 3, () -> {});
    Files.delete(FileLogStore.file(folder, 4));

    assertThatThrownBy(() -> remembered(folder, 3)).hasMessageContaining("log-000004");
  }

  @Test
  void aLostHeadIsStillMissedAfterSegmentsHaveEndedByAge() throws IOException {
    LogHead last = liveUpTo(folder, 1);
    live(folder, 2);
    live(folder, 3);

    try (NodeLog log = NodeLog.open(folder, OWNER, at(3), record -> {})) {
      assertThat(log.lacks(new LogHead(last.n() + 2, "a".repeat(64)))).isTrue();
      assertThat(log.lacks(last)).isFalse();
    }
  }

  @Test
  void aRestoredLogStaysUnsettledHoweverOldItIs() throws IOException {
    live(folder, 0);
    try (NodeLog log = NodeLog.open(folder, OWNER, at(0), record -> {})) {
      log.commit(List.of(new Restoration("id", "copy", "user").entry()));
    }
    for (int start = 0; start < 2; start++) {
      try (NodeLog log =
          NodeLog.open(
              FileLogStore.open(folder, WEEK, /* settles= */ true),
              OWNER,
              at(5),
              LogLimits.SEGMENT_OCTETS,
              record -> {})) {
        assertThat(log.isUnsettled()).isTrue();
        log.remember(new LatestRecords(record -> Optional.empty()));
        log.commit(List.of(LogEntry.of("node-started", Map.of())));
      }
    }
  }

  @Test
  void archivingDoesNotHideALostFile() throws IOException {
    liveUpTo(folder, 5);
    Path lost = FileLogStore.file(folder, 2);
    Path aside = Files.move(lost, elsewhere.resolve("aside"));
    assertThatThrownBy(() -> archive(folder, 5, () -> {})).hasMessageContaining("log-000002");

    Files.move(aside, lost);
    archive(folder, 2, () -> {});
    Files.delete(FileLogStore.file(folder, 3));
    assertThatThrownBy(() -> archive(folder, 5, () -> {})).hasMessageContaining("log-000003");
    assertThat(LogArchive.marked(folder)).isEqualTo(2);
  }

  @Test
  void aBackDatedSnapshotMovesNoRecentFile() throws IOException {
    liveUpTo(folder, 7);
    live(folder, 1);

    assertThat(
            LogArchive.due(
                folder, OWNER.identity(), OWNER.verifier(), at(7).instant(), WEEK.multipliedBy(4)))
        .isEqualTo(3);
    archive(folder, 3, () -> {});
    assertThat(liveSegments(folder)).containsExactly(1, 5, 6, 7, 8, 9);
  }

  @Test
  void aFileDatedYearsAheadDoesNotStopArchiving() throws IOException {
    live(folder, 0);
    live(folder, 500);
    live(folder, 1);

    assertThat(archive(folder, 1, () -> {})).isEqualTo(1);
  }

  @Test
  void theArchiveMayBeALinkToAnotherDirectory() throws IOException {
    liveUpTo(folder, 3);
    Path link = Files.createSymbolicLink(folder.resolve(LogArchive.FOLDER), folder);
    assertThatThrownBy(() -> archive(folder, 3, () -> {})).hasMessageContaining("own directory");

    Files.delete(link);
    Files.createSymbolicLink(link, elsewhere);
    assertThat(archive(folder, 3, () -> {})).isEqualTo(2);
    assertThat(LogArchive.absent(folder)).isEmpty();
    assertThat(verified(folder)).isInstanceOf(Sound.class);
  }

  @Test
  void aSnapshotIsInTheFutureFromTheClocksCorrectionUntilTheNextStart() throws IOException {
    liveUpTo(folder, 1);
    AtomicInteger week = new AtomicInteger();
    InstantSource source = () -> at(week.get()).instant();
    // The first start writes the snapshot, the second replays it, and the third skips it.
    for (int start : new int[] {2, 2, 1}) {
      week.set(start);
      try (NodeLog log = open(source.withZone(ZoneOffset.UTC), /* settles= */ true)) {
        log.commit(List.of(LogEntry.of("node-started", Map.of())));
        assertThat(log.hasFutureSnapshot()).isFalse();
        week.set(1);
        assertThat(log.hasFutureSnapshot()).isEqualTo(start == 2);
      }
    }
  }

  @Test
  void aRestoredLogThatNobodySettlesStillEndsItsFiles() throws IOException {
    live(folder, 0);
    try (NodeLog log = open(at(0), /* settles= */ false)) {
      log.commit(List.of(new Restoration("id", "copy", "user").entry()));
    }
    try (NodeLog log = open(at(1), /* settles= */ false)) {
      log.commit(List.of(LogEntry.of("node-started", Map.of())));
    }
    assertThat(liveSegments(folder)).containsExactly(1, 2);
  }

  private NodeLog open(Clock clock, boolean settles) throws IOException {
    NodeLog log =
        NodeLog.open(
            FileLogStore.open(folder, WEEK, settles),
            OWNER,
            clock,
            LogLimits.SEGMENT_OCTETS,
            record -> {});
    log.remember(new LatestRecords(record -> Optional.empty()));
    return log;
  }
}
