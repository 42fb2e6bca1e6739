package io.countersign.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.coordinator.internal.retention.ArchiveSchedule;
import io.countersign.coordinator.internal.retention.Archiver;
import io.countersign.coordinator.internal.retention.EmbeddedArchiver;
import io.countersign.coordinator.internal.retention.Retention;
import io.countersign.coordinator.journal.FaultyStore;
import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.coordinator.journal.JournalArchive;
import io.countersign.coordinator.journal.JournalFile;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how requests leave the embedded journal by age. */
class ArchivingIT {
  private static final byte[] DOCUMENT = "A manifest.".getBytes(StandardCharsets.UTF_8);
  private static final TestRing RING = Rings.SMALL;
  private static final List<String> ENDED = new ArrayList<>();

  @TempDir private static Path stored;
  private static String open;

  @TempDir private Path folder;
  private final List<String> reports = new ArrayList<>();
  private Instant now = Instant.now();

  @BeforeAll
  static void storeTwoSignedRequestsAndAnOpenOne() throws IOException {
    try (FakeNet net = new FakeNet(RING);
        TestCoordinator coordinator = TestCoordinator.start(RING, net, stored)) {
      for (int i = 0; i < 2; i++) {
        SignedRequest request = submit(coordinator);
        assertThat(coordinator.found(request.id(), Duration.ofSeconds(40)).signature()).isPresent();
        ENDED.add(RequestDirectory.PREFIX + request.id().hex());
      }
      net.agents.forEachName(net::kill);
      open = RequestDirectory.PREFIX + submit(coordinator).id().hex();
    }
  }

  private static SignedRequest submit(TestCoordinator coordinator) {
    SignedRequest request =
        RING.request(
            DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());
    coordinator.submit(request, DOCUMENT);
    return request;
  }

  @Test
  void movesEndedRequestsWhenTheClockHasPassedTheirTime() throws IOException {
    try (JournalFile journal = journal(copy(stored, "live"), step -> {})) {
      Runnable schedule = schedule(new EmbeddedArchiver(journal), Duration.ofDays(30));
      now = now.plus(Duration.ofDays(29));
      schedule.run();
      assertThat(journal.size()).isEqualTo(3);

      now = now.plus(Duration.ofDays(8));
      schedule.run();

      assertMovedOnce(journal);
      assertThat(reports).containsOnly("");
    }
  }

  @Test
  void keepsARequestThatCouldBeAcceptedAgain() throws IOException {
    try (JournalFile journal = journal(copy(stored, "live"), step -> {})) {
      Runnable schedule = schedule(new EmbeddedArchiver(journal), Duration.ofMinutes(1));
      now = now.plus(Duration.ofMinutes(2));
      schedule.run();
      assertThat(journal.size()).isEqualTo(3);

      now = now.plus(Duration.ofDays(1));
      schedule.run();
      assertMovedOnce(journal);
    }
  }

  @Test
  void aCrashBetweenAnyTwoStepsLosesAndRepeatsNothing() throws IOException {
    Path live = copy(stored, "live");
    List<Path> crashes = new ArrayList<>();
    now = now.plus(Duration.ofDays(31));
    FaultyStore.Fault crash = step -> crashes.add(copy(live, "crash-" + crashes.size()));
    try (JournalFile journal = journal(live, crash)) {
      schedule(new EmbeddedArchiver(journal), Duration.ofDays(30)).run();
    }
    assertThat(crashes)
        .as("while the journal is copied, and before it is replaced")
        .hasSizeGreaterThan(1);
    Path plan = crashes.get(0).resolve("archiving");
    Path archive = ArchiveBatch.archivesIn(live).get(0);
    Path planned = copy(stored, "planned");
    Files.copy(plan, planned.resolve("archiving"));
    Path halfWritten = copy(planned, "half-written");
    Files.writeString(halfWritten.resolve(archive.getFileName() + ".new"), "CSGN");
    Path replaced = copy(live, "replaced");
    Files.copy(plan, replaced.resolve("archiving"));
    crashes.addAll(List.of(planned, halfWritten, replaced));

    for (Path crashed : crashes) {
      try (JournalFile journal = journal(crashed, step -> {})) {
        // Under another setting, so that only the stored batch can move them.
        schedule(new EmbeddedArchiver(journal), Duration.ofDays(400)).run();
        assertMovedOnce(journal);
        assertThat(crashed.resolve(archive.getFileName())).hasSameBinaryContentAs(archive);
      }
    }
  }

  @Test
  void reportsAFailureUntilARetrySucceeds() throws IOException {
    AtomicReference<FaultyStore.Step> failing =
        new AtomicReference<>(FaultyStore.Step.BEFORE_RENEWAL);
    FaultyStore.Fault disk =
        step -> {
          if (step == failing.get()) {
            throw new IOException("No space left on device");
          }
        };
    try (JournalFile journal = journal(copy(stored, "live"), disk)) {
      Runnable schedule = schedule(new EmbeddedArchiver(journal), Duration.ofDays(30));
      now = now.plus(Duration.ofDays(31));
      schedule.run();
      assertThat(journal.size()).isEqualTo(3);

      failing.set(null);
      now = now.plus(Duration.ofMinutes(1));
      schedule.run();

      assertThat(reports).containsExactly("No space left on device", "");
      assertMovedOnce(journal);
    }
  }

  private static void assertMovedOnce(JournalFile journal) throws IOException {
    Path folder = journal.folder().orElseThrow();
    assertThat(journal.persistenceIds(RequestDirectory.PREFIX, last -> true)).containsExactly(open);
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files.filter(file -> file.getFileName().toString().startsWith("archiv")))
          .hasSize(1);
    }
    Path archive = ArchiveBatch.archivesIn(folder).get(0);
    assertThat(JournalArchive.persistenceIds(archive, ""))
        .containsExactlyInAnyOrderElementsOf(ENDED);
    for (String id : ENDED) {
      var events = JournalArchive.source(archive).events(id);
      assertThat(events)
          .usingRecursiveComparison()
          .isEqualTo(JournalArchive.source(stored.resolve(FileJournalStore.NAME)).events(id));
      assertThat(events).last().matches(event -> EventSerializer.isLast(event.manifest()));
    }
  }

  private Runnable schedule(Archiver archiver, Duration after) {
    return new ArchiveSchedule(
        archiver, new Retention(after, () -> now, RING.ring()), reports::add);
  }

  private static JournalFile journal(Path folder, FaultyStore.Fault fault) throws IOException {
    return JournalFile.open(
        new FaultyStore(FileJournalStore.open(folder), fault), Clock.systemUTC());
  }

  /** Copies the files as a killed process would leave them. */
  private Path copy(Path from, String name) throws IOException {
    Path to = Files.createDirectory(folder.resolve(name));
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
    return to;
  }
}
