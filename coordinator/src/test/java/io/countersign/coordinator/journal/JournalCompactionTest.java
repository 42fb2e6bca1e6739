package io.countersign.coordinator.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that compaction drops the given requests and nothing else. */
@Timeout(60)
class JournalCompactionTest {
  private final Path folder;
  private final Path file;

  JournalCompactionTest(@TempDir Path parent) {
    this.folder = parent.resolve("journal");
    this.file = folder.resolve(FileJournalStore.NAME);
  }

  @Test
  void dropsTheGivenIdsAndKeepsTheOthers() throws Exception {
    try (JournalFile journal = open(step -> {})) {
      Journals.append(journal, Journals.write("a", 1, 2), Journals.write("b", 1, 1));
      Journals.append(journal, Journals.write("c", 1, 3), Journals.write("a", 3, 1));
      Journals.append(journal, new FramePayload.Delete("c", 1));

      journal.remove(Set.of("a"));

      assertThat(Journals.contents(journal))
          .isEqualTo(Map.of("b", List.of("b#1"), "c", List.of("c#2", "c#3")));
      assertThat(journal.holds("a")).isFalse();
      Journals.append(journal, Journals.write("c", 4, 1), Journals.write("a", 1, 1));
    }

    assertThat(Journals.contents(folder))
        .isEqualTo(
            Map.of("a", List.of("a#1"), "b", List.of("b#1"), "c", List.of("c#2", "c#3", "c#4")));
  }

  @Test
  void losesNothingThatIsWrittenMeanwhile() throws Exception {
    int events = 2_000;
    try (JournalFile journal = open(step -> {})) {
      Journals.append(journal, Journals.write("old0", 1, 1), Journals.write("new", 1, 1));
      CompletableFuture<Void> written =
          CompletableFuture.runAsync(() -> {
            for (int n = 2; n <= events; n++) {
              Journals.append(journal, Journals.write("new", n, 1));
            }
          });
      int renewals = 0;
      while (!written.isDone() || renewals == 0) {
        journal.remove(Set.of("old" + renewals));
        renewals++;
        Journals.append(journal, Journals.write("old" + renewals, 1, 1));
        assertThat(Journals.texts(journal, "new", 1, Long.MAX_VALUE, Long.MAX_VALUE))
            .startsWith("new#1");
      }
      written.join();
      assertThat(journal.persistenceIds("old", last -> true)).containsExactly("old" + renewals);
    }
    assertThat(Journals.contents(folder).get("new")).hasSize(events).endsWith("new#" + events);
  }

  @Test
  void isAsItWasWhenTheDiskFailsAtAnyStep() throws Exception {
    AtomicReference<FaultyStore.Step> failing = new AtomicReference<>();
    Map<String, List<String>> expected = new TreeMap<>();
    try (JournalFile journal =
        open(step -> {
          if (step == failing.get()) {
            throw new IOException("No space left on device");
          }
        })) {
      for (FaultyStore.Step step :
          List.of(FaultyStore.Step.BEFORE_COPY, FaultyStore.Step.BEFORE_RENEWAL)) {
        Journals.append(journal, Journals.write(step.name(), 1, 1));
        expected.put(step.name(), List.of(step.name() + "#1"));
        failing.set(step);
        assertThatIOException()
            .isThrownBy(() -> journal.remove(Set.copyOf(expected.keySet())))
            .withMessageContaining("No space");
        failing.set(null);
        assertThat(Journals.contents(journal)).isEqualTo(expected);
        assertThat(files()).containsExactly(FileJournalStore.NAME, "journal.lock");
      }
    }
    assertThat(Journals.contents(folder)).isEqualTo(expected);
  }

  @Test
  void copiesNothingOfAWriteThatFailedBeforeIt() throws Exception {
    AtomicReference<FaultyStore.Step> failing = new AtomicReference<>();
    try (JournalFile journal =
        open(step -> {
          if (step == failing.get()) {
            throw new IOException("Input/output error");
          }
        })) {
      Journals.append(journal, Journals.write("a", 1, 1), Journals.write("b", 1, 1));
      failing.set(FaultyStore.Step.WITHIN_WRITE);
      assertThat(Journals.submit(journal, Journals.write("b", 2, 1)))
          .failsWithin(5, TimeUnit.SECONDS);
      failing.set(FaultyStore.Step.BEFORE_REWIND);

      journal.remove(Set.of("a"));

      Journals.append(journal, Journals.write("b", 2, 1));
    }
    assertThat(Journals.contents(folder)).isEqualTo(Map.of("b", List.of("b#1", "b#2")));
  }

  @Test
  void aCopyThatWasInterruptedIsRemoved() throws Exception {
    open(step -> {}).close();
    Files.writeString(folder.resolve(FileJournalStore.NAME + ".next"), "half of it");
    Files.createLink(folder.resolve("archive-20261223T123153126Z.journal"), file);
    open(step -> {}).close();
    assertThat(files()).containsExactly(FileJournalStore.NAME, "journal.lock");
    assertThat(file).isRegularFile();
  }

  private List<String> files() throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return new ArrayList<>(all.map(path -> path.getFileName().toString()).sorted().toList());
    }
  }

  private JournalFile open(FaultyStore.Fault fault) throws IOException {
    return JournalFile.open(new FaultyStore(FileJournalStore.open(folder), fault), Journals.CLOCK);
  }
}
