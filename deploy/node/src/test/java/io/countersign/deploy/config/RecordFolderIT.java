package io.countersign.deploy.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.Ed25519Ring;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.testing.Work;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the storage of the configuration records after record 0 on a node's disk. */
class RecordFolderIT {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);

  private final RecordFolder records;
  private final Ring ring = RING.freshRing();
  private final Ring.Next first = revoking(TestRing.VISITOR);

  RecordFolderIT(@TempDir Path folder) {
    this.records = RecordFolder.beside(folder.resolve("ring.jws"));
  }

  private Ring.Next revoking(String name) {
    return ring.next(RING.next(ring, RingChange.of(ring).revoke(name)));
  }

  @Test
  void catchingUpDoesNotListTheFolderForEachRecord(@TempDir Path folder) throws IOException {
    RecordFiles files = new RecordFiles(folder.resolve("ring.jws"));
    AtomicLong sequence = new AtomicLong();
    Runnable keep =
        () ->
            assertThatCode(() -> files.keep(sequence.incrementAndGet(), "text"))
                .doesNotThrowAnyException();
    long few = Work.of(keep);
    for (int i = 0; i < 500; i++) {
      Files.createFile(files.file(1000 + i));
    }

    assertThat(Work.of(keep)).isLessThan(2 * few);
  }

  @Test
  void aRetryRemovesTheLeftoverOfAFailedWrite(@TempDir Path folder) throws IOException {
    RecordFiles files = new RecordFiles(folder.resolve("ring.jws"));
    files.keep(1, "text");
    Path obstacle = Files.createDirectory(files.file(2));
    assertThatThrownBy(() -> files.keep(2, "text")).isInstanceOf(IOException.class);
    Files.delete(obstacle);
    Path leftover = Files.createFile(obstacle.resolveSibling(obstacle.getFileName() + ".1.new"));

    files.keep(2, "text");

    assertThat(leftover).doesNotExist();
  }

  @Test
  void whatIsKeptIsObeyedAgainAfterARestart() throws IOException {
    records.keep(first);
    ring.take(first);
    records.keep(revoking("agent-1-1"));

    Ring restarted = RING.freshRing();
    assertThat(records.obey(restarted)).isEqualTo(2);
    assertThat(restarted.agent("agent-1-1").orElseThrow().revoked()).isTrue();
    assertThat(records.obey(restarted)).as("nothing is new").isZero();
    assertThat(records.text(1)).contains(first.text());
    assertThat(records.text(3)).isEmpty();
  }

  @Test
  @ResourceLock(Resources.LOCALE)
  void namesHaveAsciiDigitsInEveryLocale() throws IOException {
    Locale before = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG-u-nu-arab"));
    try {
      records.keep(first);
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, before);
    }

    assertThat(records.path().toFile().list()).containsExactly("000001.jws");
  }

  /**
   * The UTF-8 digits zero and one in Arabic, Persian and Devanagari, independent of the current
   * locale.
   */
  @ParameterizedTest
  @CsvSource({"%D9%A0,%D9%A1", "%DB%B0,%DB%B1", "%E0%A5%A6,%E0%A5%A7"})
  void findsWhatTheFirstReleaseNamedWithOtherDigits(String zero, String one) throws IOException {
    records.keep(first);
    URI localized = URI.create(records.path().toUri() + zero.repeat(5) + one + ".jws");
    Files.move(records.file(1), Path.of(localized));

    assertThat(records.obey(RING.freshRing())).isEqualTo(1);
    assertThatThrownBy(() -> records.keep(revoking("agent-1-1")))
        .hasMessageContaining("is another record of number 1");
  }

  @Test
  void theFilesAreTheOwnersAlone() throws IOException {
    records.keep(first);

    assertThat(permissions(records.path())).isEqualTo("rwx------");
    assertThat(permissions(records.file(1))).isEqualTo("rw-------");
    assertThat(records.file(1).getFileName()).hasToString("000001.jws");
  }

  private static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void anotherRecordOfTheSameNumberIsRefusedAndTheFirstStays() throws IOException {
    records.keep(first);
    records.keep(first);

    assertThatThrownBy(() -> records.keep(revoking("agent-1-1")))
        .isInstanceOf(FileSystemException.class)
        .hasMessageContaining("000001.jws: is another record of number 1");
    assertThat(records.text(1)).contains(first.text());
  }

  @Test
  void givesAnotherFolderAllThatItLacksAndOverwritesNothing() throws IOException {
    records.keep(first);
    ring.take(first);
    Ring.Next second = revoking("agent-1-1");
    records.keep(second);
    RecordFolder other = RecordFolder.beside(records.path().resolveSibling("other/ring.jws"));
    Files.createDirectories(other.path().getParent());

    records.copyTo(other);
    records.copyTo(other);

    assertThat(other.text(1)).contains(first.text());
    assertThat(other.text(2)).contains(second.text());
    Files.writeString(other.file(2), "another");
    assertThatThrownBy(() -> records.copyTo(other)).isInstanceOf(FileSystemException.class);
  }

  @Test
  void whatACrashLeftHalfWrittenIsWrittenAnew() throws IOException {
    Files.createDirectories(records.path());
    Files.writeString(records.path().resolve("000001.jws.new"), "half");

    assertThat(records.obey(ring)).isZero();
    records.keep(first);
    assertThat(records.obey(ring)).isEqualTo(1);
    assertThat(records.path()).isDirectoryContaining("glob:**/000001.jws").isNotEmptyDirectory();
    assertThat(records.path().toFile().list()).hasSize(1);
  }

  /** The ring's processes and an admin command store each new record concurrently. */
  @Test
  void manyMayGiveAFolderTheSameRecordAtOnce() throws Exception {
    int hands = 4;
    ExecutorService threads = Executors.newFixedThreadPool(hands);
    try {
      for (int round = 0; round < 50; round++) {
        Path node = records.path().resolveSibling("node-" + round).resolve("ring.jws");
        CyclicBarrier together = new CyclicBarrier(hands);
        Callable<Boolean> keep =
            () -> {
              RecordFolder its = RecordFolder.beside(node);
              together.await(10, TimeUnit.SECONDS);
              its.keep(first);
              return its.text(1).filter(first.text()::equals).isPresent();
            };
        for (Future<Boolean> kept : threads.invokeAll(Collections.nCopies(hands, keep))) {
          assertThat(kept.get()).isTrue();
        }
        assertThat(RecordFolder.beside(node).path().toFile().list()).containsExactly("000001.jws");
      }
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void aForgedRecordIsRefusedNamingItsFile() throws IOException {
    String text = first.text();
    int end = text.lastIndexOf('.');
    assertRefused(
        "ring-record:signature",
        text.substring(0, end) + RING.text().substring(RING.text().lastIndexOf('.')));
    assertRefused("jws", "no record");
  }

  @Test
  void aRecordOfAnotherRingIsRefusedNamingItsFile() throws IOException {
    TestRing other = TestRing.of(2, 3, 2, 2);
    Ring foreign = other.freshRing();
    assertRefused(
        "ring-record:sequence",
        other.next(foreign, RingChange.of(foreign).revoke(TestRing.VISITOR)));
    assertRefused("ring-record:sequence", RING.text());
  }

  private void assertRefused(String check, String text) throws IOException {
    Files.createDirectories(records.path());
    Files.writeString(records.file(1), text);
    assertThatThrownBy(() -> records.obey(ring))
        .isInstanceOfSatisfying(
            EvidenceException.class, e -> assertThat(e.check()).isEqualTo(check))
        .hasMessageContaining(records.file(1).toString());
    assertThat(ring.sequence()).isZero();
  }

  @Test
  void whatComesBeforeAForgedRecordIsInForceAllTheSame() throws IOException {
    records.keep(first);
    Files.writeString(records.file(2), first.text());

    assertThatThrownBy(() -> records.obey(ring)).hasMessageContaining("000002.jws");
    assertThat(ring.hash()).isEqualTo(first.hash());
  }

  @Test
  void aRecordBeyondAGapWaits() throws IOException {
    Files.createDirectories(records.path());
    Files.writeString(records.file(2), "not looked at");

    assertThat(records.obey(ring)).isZero();
  }

  @Test
  void aFileThatIsTooLongIsNotRead() throws IOException {
    Files.createDirectories(records.path());
    try (RandomAccessFile file = new RandomAccessFile(records.file(1).toFile(), "rw")) {
      file.setLength(Jws.MAX_CHARS + 1L);
    }

    assertThatThrownBy(() -> records.obey(ring)).hasMessageContaining("000001.jws: is too long");
    assertThatThrownBy(() -> records.keep(first)).hasMessageContaining("000001.jws: is too long");
  }

  @Test
  void aSecondSignatureIsTheSameRecordAndADamagedOneIsNot() throws IOException {
    Ed25519Ring made = new Ed25519Ring(RING);
    Jws start = made.first(5);
    Ring own = Ed25519Ring.open(start);
    Jws.Unsigned draft = Ed25519Ring.draft(own, RingChange.of(own).revoke(TestRing.VISITOR));
    Ring.Next once = own.next(made.sign(draft).text());
    Ring.Next again = own.next(made.sign(draft).text());
    Files.writeString(records.file(0), start.text());
    RecordFolder other = RecordFolder.beside(records.path().resolveSibling("other/ring.jws"));
    other.keep(again);
    records.keep(once);

    records.keep(again);
    other.copyTo(records);
    assertThat(records.text(1)).contains(once.text());

    Files.writeString(records.file(1), draft.with(new byte[64]).text());
    assertThatThrownBy(() -> records.keep(again)).hasMessageContaining("is another record");
    assertThatThrownBy(() -> other.copyTo(records)).hasMessageContaining("is another record");
  }
}
