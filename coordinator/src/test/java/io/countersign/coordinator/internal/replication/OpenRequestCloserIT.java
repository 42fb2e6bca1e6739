package io.countersign.coordinator.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.journal.JournalFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenRequestCloserIT {
  private static final String REQUEST = RequestDirectory.PREFIX + "ab".repeat(32);

  @TempDir private Path folder;

  @Test
  void aRestoreEndsTokensAndOpenRequestsOnce() throws IOException {
    try (JournalFile journal = JournalFile.open(folder, Clock.systemUTC())) {
      append(journal, "tokens", "token-made/1");
      append(journal, REQUEST, "accepted/1");
      start(journal);
      assertThat(journal.holds("tokens")).isTrue();

      OpenRequestCloser.markRestored(folder);
      start(journal);
      assertThat(journal.holds("tokens")).isFalse();
      assertThat(journal.persistenceIds(RequestDirectory.PREFIX, EventSerializer::isEnding))
          .containsExactly(REQUEST);

      append(journal, "tokens", "token-made/1");
      start(journal);
      assertThat(journal.holds("tokens")).isTrue();
    }
  }

  @Test
  void theJournalOfAGroupsMemberStaysAsTheGroupWroteIt() throws IOException {
    new MemberFolder(folder).prepare();
    try (JournalFile journal = JournalFile.open(folder, Clock.systemUTC())) {
      append(journal, "tokens", "token-made/1");

      OpenRequestCloser.markRestored(folder);
      start(journal);

      assertThat(journal.holds("tokens")).isTrue();
    }
  }

  private void start(JournalFile journal) throws IOException {
    new OpenRequestCloser(journal, TestGroup.ACTORS.get(), Clock.systemUTC())
        .closeIfRestored(folder);
  }

  private static void append(JournalFile journal, String id, String manifest) throws IOException {
    journal.frames().appendNew(List.of(journal.frames().nextFrame(id, 1, manifest, new byte[1])));
  }
}
