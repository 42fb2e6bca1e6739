package io.countersign.coordinator.http.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.internal.history.RequestHistory;
import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.coordinator.internal.retention.ArchiveSchedule;
import io.countersign.coordinator.internal.retention.EmbeddedArchiver;
import io.countersign.coordinator.internal.retention.Retention;
import io.countersign.coordinator.journal.JournalArchive;
import io.countersign.coordinator.journal.JournalDamaged;
import io.countersign.coordinator.journal.JournalFile;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a requester's calls about a request that has moved to an archive. */
class ArchivedApiIT {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final byte[] DOCUMENT = {1, 2, 3};

  private static final Duration MONTH = Duration.ofDays(31);

  @TempDir Path folder;
  private SignedRequest request;
  private String path;
  private String evidence;
  private Path archive;
  private ApiFixture after;

  @BeforeEach
  void archiveARequest() throws Exception {
    ApiFixture before = new ApiFixture(MADE, DOCUMENT, folder);
    try {
      request = before.submit();
      path = "/v1/requests/" + request.id().hex();
      assertThat(before.send(path + "?wait=40", "", "").body()).contains("\"signed\"");
      evidence = before.send(path + "/evidence", "", "").body();
    } finally {
      before.end();
    }
    try (JournalFile journal = JournalFile.open(folder, Clock.systemUTC())) {
      var retention =
          new Retention(Duration.ofDays(30), Clock.offset(Clock.systemUTC(), MONTH), MADE.ring());
      new ArchiveSchedule(new EmbeddedArchiver(journal), retention, failure -> {}).run();
      assertThat(journal.size()).isZero();
    }

    archive = ArchiveBatch.archivesIn(folder).get(0);
    after = new ApiFixture(MADE, DOCUMENT, folder);
  }

  @AfterEach
  void end() throws Exception {
    after.end();
  }

  @Test
  void findsItByAShortId() throws Exception {
    String id = request.id().hex();
    for (int digits : new int[] {4, 6, 12}) {
      assertThat(after.send("/v1/requests/" + id.substring(0, digits) + "/evidence", "", "").body())
          .isEqualTo(evidence);
    }
    String other = id.substring(0, 11) + (id.charAt(11) == '0' ? "1" : "0");
    assertThat(after.send("/v1/requests/" + other, "", "").statusCode()).isEqualTo(404);
    var foreign = after.history().startingWith("another", id.substring(0, 8), 1);
    assertThat(foreign.toCompletableFuture().join()).isEmpty();
  }

  @Test
  void servesOthersWhileOneCallerHasUsedUpItsSearches() {
    RequestHistory history = after.history();
    String id = request.id().hex();
    List<CompletableFuture<?>> flood = new ArrayList<>();
    CompletableFuture<Long> servedBefore;
    synchronized (history) { // Holds up its thread.
      for (int i = 0; i < 40; i++) {
        flood.add(history.ended("flooder", id).toCompletableFuture());
      }
      assertThat(flood.subList(32, 40)).allMatch(CompletableFuture::isCompletedExceptionally);
      servedBefore =
          history
              .ended("another", id)
              .thenApply(
                  ended -> flood.stream().limit(32).filter(CompletableFuture::isDone).count())
              .toCompletableFuture();
    }

    assertThat(servedBefore.join()).isOne();
    flood.subList(0, 32).forEach(CompletableFuture::join);
    assertThat(history.ended("flooder", id).toCompletableFuture().join()).isPresent();
  }

  @Test
  void tellsDamageFromAnInterruptedWriteInACopyOfAnyName() throws Exception {
    byte[] bytes = Files.readAllBytes(archive);
    Path copy = folder.resolve("copy");
    Files.write(copy, Arrays.copyOf(bytes, bytes.length - 1));
    assertThat(JournalArchive.persistenceIds(copy, "")).hasSize(1);

    for (int at : new int[] {20, bytes.length / 2, bytes.length - 100}) {
      byte[] damaged = bytes.clone();
      damaged[at] ^= 1;
      Files.write(copy, damaged);
      assertThatThrownBy(() -> JournalArchive.persistenceIds(copy, ""))
          .isInstanceOf(JournalDamaged.class);
    }
  }

  @Test
  void servesTheSameEvidenceAndNamesAnArchiveThatIsCutOrGone() throws Exception {
    byte[] whole = Files.readAllBytes(archive);
    Files.write(archive, Arrays.copyOf(whole, whole.length - 1));
    HttpResponse<String> cut = after.send(path, "", "");
    assertThat(cut.statusCode()).as("a part is copied").isEqualTo(503);
    assertThat(cut.body()).contains(archive.getFileName().toString());
    Files.write(archive, whole);
    assertThat(after.send(path, "", "").statusCode()).as("all is copied").isEqualTo(200);

    // The clock that archived it was wrong, so the request is still valid.
    HttpResponse<String> again = after.send("/v1/requests", after.body(request), "");
    assertThat(again.statusCode()).as("it is not accepted again").isEqualTo(200);
    assertThat(again.body()).contains("\"signed\"");

    after.ahead(MONTH);
    assertThat(after.send(path + "/evidence", "", "").body()).isEqualTo(evidence);
    assertThat(after.send("/v1/requests", after.body(request), "").body()).contains("\"signed\"");

    Files.delete(archive);
    HttpResponse<String> gone = after.send(path + "/evidence", "", "");
    assertThat(gone.statusCode()).isEqualTo(404);
    assertThat(gone.body())
        .contains("put it back", archive.getFileName().toString().split("Z", -1)[0]);
  }
}
