package io.countersign.protocol.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogVerification.Damaged;
import io.countersign.protocol.log.LogVerification.Result;
import io.countersign.protocol.log.LogVerification.Sound;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogArchiveTest {
  private static final Clock CLOCK = Clock.systemUTC();
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final Ring.Party NODE = MADE.ring().party("device-1").orElseThrow();
  private static final LogOwner OWNER =
      new LogOwner(
          new NodeIdentity(NODE.name(), NODE.serial()),
          MADE.identity(NODE.name())::sign,
          NODE::verify);

  @TempDir Path folder;
  @TempDir Path archive;
  private NodeLog log;

  @BeforeEach
  void create() throws IOException {
    log = NodeLog.create(FileLogStore.open(folder), OWNER, CLOCK, 1000);
    log.remember(new LatestRecords(record -> Optional.empty()));
    write();
  }

  @AfterEach
  void close() throws IOException {
    log.close();
  }

  private void write() throws IOException {
    for (int i = 0; i < 20; i++) {
      log.commit(List.of(LogEntry.of("call", Map.of("text", "abc"))));
    }
  }

  private int move(int keepFrom) throws IOException {
    return LogArchive.move(folder, OWNER, CLOCK.instant(), keepFrom, archive);
  }

  private static Result verified(Path which) throws IOException {
    return LogArchive.verify(which, OWNER.identity(), OWNER.verifier());
  }

  private static Path segment(Path in, int number) {
    return in.resolve("log-00000" + number + ".jsonl");
  }

  @Test
  void bothPartsVerifyAndJoinAndTheNodeStarts() throws IOException {
    assertThat(LogArchive.end(folder)).isEmpty();
    assertThat(move(4)).isEqualTo(2);
    write();
    assertThat(move(Integer.MAX_VALUE)).isGreaterThan(5);
    assertThat(move(Integer.MAX_VALUE)).isZero();

    assertThat(((Sound) verified(folder)).head()).isEqualTo(log.head());
    assertThat(LogArchive.end(folder)).contains(((Sound) verified(archive)).head());
    log.close();
    log = NodeLog.open(folder, OWNER, CLOCK, record -> {});
    write();
    assertThat(verified(folder)).isInstanceOf(Sound.class);
  }

  @Test
  void anInterruptedMoveLeavesASoundLogAndIsFinished() throws IOException {
    move(5);
    Files.copy(segment(archive, 4), segment(folder, 4));

    assertThat(verified(folder)).isInstanceOf(Sound.class);
    assertThat(move(5)).isEqualTo(1);
  }

  @Test
  void aFileThatWasNotArchivedIsStillMissed() throws IOException {
    move(4);
    Files.delete(segment(folder, 4));

    assertThat(verified(folder)).isInstanceOf(Damaged.class);
  }

  @Test
  void whatStaysIsStillChecked() throws IOException {
    move(4);
    for (int number : new int[] {1, 4}) {
      String text = Files.readString(segment(folder, number));
      Files.writeString(segment(folder, number), text.replace("\"abc\"", "\"abd\""));
      assertThat(verified(folder)).isInstanceOf(Damaged.class);
      assertThatThrownBy(() -> move(6)).isInstanceOf(LogDamaged.class);
      Files.writeString(segment(folder, number), text);
    }
  }

  @Test
  void nothingLeavesForTheArchiveOfAnotherLogOrForItsOwnDirectory() throws IOException {
    Files.writeString(segment(archive, 3), "another");

    assertThatThrownBy(() -> move(5)).hasMessageContaining("its own archive");
    assertThatThrownBy(() -> LogArchive.move(folder, OWNER, CLOCK.instant(), 5, folder))
        .hasMessageContaining("own directory");
    assertThat(segment(folder, 2)).exists();
  }

  @Test
  void nothingIsAppendedToTheFirstFile() throws IOException {
    move(4);
    Files.writeString(segment(folder, 1), Files.readString(segment(folder, 1)) + "{");
    assertThat(verified(folder)).isInstanceOf(Damaged.class);
  }
}
