package io.countersign.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.history.ChangeTitles;
import io.countersign.coordinator.internal.history.RequestHistory;
import io.countersign.coordinator.journal.JournalArchive;
import io.countersign.coordinator.journal.JournalFile;
import io.countersign.coordinator.journal.SyncedJournal;
import io.countersign.coordinator.journal.internal.EventSource;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests archiving and quotas in a journal with many ended requests. */
class EmbeddedDirectoryIT {
  private static final byte[] DOCUMENT = "A manifest.".getBytes(StandardCharsets.UTF_8);
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final TestRing RING = Rings.LARGE;

  @Test
  void scansReadAFewOldRequestsForEachNewOneHoweverManyMustStay() {
    EmbeddedDirectory.Bounds bounds = EmbeddedDirectory.Bounds.DEFAULT;
    long reads = 0;
    for (int ended = bounds.most();
        ended < bounds.full();
        ended += bounds.stepAfter(List.of(ended - bounds.kept()))) {
      reads += ended - bounds.kept();
    }

    assertThat(reads / bounds.full()).isLessThanOrEqualTo(9);
  }

  @Test
  void aScanIsDueWhenARequesterCanHaveReachedItsShare() {
    EmbeddedDirectory.Bounds bounds = EmbeddedDirectory.Bounds.DEFAULT;

    assertThat(bounds.stepAfter(List.of(290_000, 70_000))).isEqualTo(10_000);
    assertThat(bounds.stepAfter(List.of(299_999))).isEqualTo(bounds.step());
  }

  @Test
  void leavesTheOldestToAnArchiveAndKeepsWhatIsOpen(@TempDir Path folder) throws IOException {
    List<Octets> ended = new ArrayList<>();
    SignedRequest open = request();
    try (FakeNet net = new FakeNet(RING)) {
      try (TestCoordinator coordinator = TestCoordinator.start(RING, net, folder)) {
        for (int i = 0; i < 6; i++) {
          SignedRequest request = request();
          coordinator.submit(request, DOCUMENT);
          assertThat(coordinator.found(request.id(), TIMEOUT).view().state()).isEqualTo("signed");
          ended.add(request.id());
          if (i == 1) {
            // The compaction will leave this position without meaning.
            EventSource journal = SyncedJournal.get(coordinator.system()).file().source();
            assertThat(
                    coordinator.history(
                        new RequestHistory.Sources(folder, journal, false, ChangeTitles.NONE)))
                .hasSize(2);
          }
        }
        net.agents.forEachName(net::kill);
        coordinator.submit(open, DOCUMENT);
      }
      Clock now = Clock.systemUTC();
      Clock later = Clock.offset(now, Duration.ofHours(2));
      archive(folder, later, new EmbeddedDirectory.Bounds(7, 2, 1, 100), ended.get(0), true);
      archive(folder, now, new EmbeddedDirectory.Bounds(6, 2, 1, 100), ended.get(0), true);
      archive(folder, later, new EmbeddedDirectory.Bounds(6, 2, 1, 100), ended.get(0), false);
      assertEvidence(folder, ended.get(0));

      try (TestCoordinator next = TestCoordinator.start(RING, net, folder)) {
        assertThat(ended.subList(0, 4))
            .allSatisfy(id ->
                assertThat(next.show(id, Duration.ZERO))
                    .isInstanceOf(CoordinatorCommand.NotFound.class));
        assertThat(ended.subList(4, 6))
            .allSatisfy(
                id -> assertThat(next.found(id, TIMEOUT).view().state()).isEqualTo("signed"));
        assertThat(next.found(open.id(), Duration.ZERO).view().state()).isEqualTo("collecting");

        var sources =
            new RequestHistory.Sources(
                folder, SyncedJournal.get(next.system()).file().source(), false, ChangeTitles.NONE);
        assertThat(next.history(sources))
            .containsExactly(
                Stream.of(5, 4, 3, 2, 1, 0).map(n -> ended.get(n).hex()).toArray(String[]::new));
        List<RequestEvent> events =
            TestCoordinator.await(
                RequestHistory.get(next.system()).events("console", ended.get(0).hex()));
        CoordinatorCommand.Found archived =
            ArchivedRequest.found(events, ended.get(0), RING.ring(), now.instant());
        assertThat(archived.view().state()).isEqualTo("signed");
        assertThat(archived.signature()).isPresent();
      }
    }
  }

  @Test
  void oneRequesterCannotFillItAndRevokingFreesTheirPlaces(@TempDir Path folder)
      throws IOException {
    try (FakeNet net = new FakeNet(RING);
        TestCoordinator coordinator = TestCoordinator.start(RING, net, folder)) {
      net.agents.forEachName(net::kill);
      for (int i = 0; i < 7; i++) {
        SignedRequest request = request();
        coordinator.submit(request, DOCUMENT);
        TestCoordinator.await(
            coordinator.ask(
                to -> new CoordinatorCommand.Cancel(request.id(), TestRing.REQUESTER, to)));
      }
    }
    Ring ring = RING.freshRing();
    // In 1970 no scan is due and nothing has expired, so only this thread archives.
    Clock clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
    try (JournalFile journal = JournalFile.open(folder, Clock.systemUTC())) {
      EmbeddedDirectory directory =
          new EmbeddedDirectory(
              journal, clock, Optional.of(ring), new EmbeddedDirectory.Bounds(3, 1, 1, 8));
      directory.archive();

      assertThat(directory.whyFull(TestRing.REQUESTER, false))
          .hasValueSatisfying(why -> assertThat(why).contains("6 requests of operator"));
      assertThat(directory.whyFull(TestRing.VISITOR, false)).isEmpty();
      for (int i = 0; i < 60; i++) {
        assertThat(directory.whyFull(TestRing.REQUESTER, true)).isEmpty();
      }
      assertThat(directory.whyFull(TestRing.REQUESTER, true)).as("nor with admin ones").isPresent();
      assertThat(journal.size()).isEqualTo(7);

      RING.take(ring, RingChange.of(ring).revoke(TestRing.REQUESTER));
      directory.archive();

      assertThat(journal.size()).isEqualTo(1);
    }
  }

  @Test
  void tellsDocumentsFromChangesOfTheRing(@TempDir Path folder) throws IOException {
    SignedRequest document = request();
    SignedRequest change = RING.adminRequest(DOCUMENT, Instant.now());
    try (FakeNet net = new FakeNet(RING);
        TestCoordinator coordinator = TestCoordinator.start(RING, net, folder)) {
      net.agents.forEachName(net::kill);
      coordinator.submit(document, DOCUMENT);
      assertThat(coordinator.submit(change, DOCUMENT))
          .isInstanceOf(CoordinatorCommand.Accepted.class);
    }
    try (JournalFile journal = JournalFile.open(folder, Clock.systemUTC())) {
      RequestDirectory directory = new EmbeddedDirectory(journal, Clock.systemUTC());

      assertThat(directory.mayChangeRing(RequestDirectory.PREFIX + document.id().hex())).isFalse();
      assertThat(directory.mayChangeRing(RequestDirectory.PREFIX + change.id().hex())).isTrue();
      assertThat(directory.mayChangeRing(RequestDirectory.PREFIX + "unknown")).isTrue();
    }
  }

  private static void assertEvidence(Path folder, Octets id) throws IOException {
    MemoryRecords records = MemoryRecords.from(RING.text());
    try (DirectoryStream<Path> archives = Files.newDirectoryStream(folder, "archive-*")) {
      Path archive = archives.iterator().next();
      String whole = RequestDirectory.PREFIX + id.hex();
      assertThat(JournalArchive.persistenceIds(archive, whole.substring(0, 30)))
          .containsExactly(whole);
      EvidenceFile file = ArchivedRequest.evidence(archive, id, RING.ring(), records).orElseThrow();
      assertThat(
              EvidenceCheck.combine(file, RING.pin(), TestEvidence.subject(DOCUMENT)).requestId())
          .isEqualTo(id);
      assertThat(ArchivedRequest.evidence(archive, RING.pin(), RING.ring(), records)).isEmpty();
    }
  }

  private static void archive(
      Path folder, Clock clock, EmbeddedDirectory.Bounds bounds, Octets oldest, boolean held)
      throws IOException {
    try (JournalFile journal = JournalFile.open(folder, Clock.systemUTC())) {
      EmbeddedDirectory directory = new EmbeddedDirectory(journal, clock, Optional.empty(), bounds);
      assertThat(directory.whyFull()).isEmpty();
      assertThat(
              new EmbeddedDirectory(
                      journal, clock, Optional.empty(), new EmbeddedDirectory.Bounds(7, 2, 1, 3))
                  .whyFull())
          .hasValueSatisfying(why -> assertThat(why).contains("a shorter validity"));
      directory.archive();
      assertThat(directory.holds(RequestDirectory.PREFIX + oldest.hex())).isEqualTo(held);
    }
  }

  private static SignedRequest request() {
    return RING.request(
        DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());
  }
}
