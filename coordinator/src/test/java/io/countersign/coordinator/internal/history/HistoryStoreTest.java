package io.countersign.coordinator.internal.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.internal.history.HistoryEntry.Decision;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryStoreTest {
  private static final int COUNT = Segment.ROWS + 100;

  @TempDir private Path folder;

  private static String hash(String text) {
    return Octets.of(text.getBytes(StandardCharsets.UTF_8)).sha256().hex();
  }

  /** Every hundredth ends out of order, as after a clock was set back. */
  private static long time(int n) {
    return n % 100 == 99 ? 5 : 1000 + n;
  }

  private static HistoryEntry entry(int n) {
    return new HistoryEntry(
        hash("id" + n),
        n % 7 == 0 ? "refused" : "signed",
        1,
        time(n),
        "key-" + n % 3,
        "document",
        "Ed25519",
        "ci-" + n % 5,
        "app-" + n + ".tar",
        n,
        hash("digest" + n),
        n == 70 ? "Größe 日本\nΟΔΟΣΑ" : "",
        Map.of("tag", "v" + n % 50 + ".0"),
        "",
        List.of(new Decision("ada", n % 11 == 0 ? List.of("ben") : List.of(), "")),
        List.of(),
        "",
        null,
        null,
        null,
        null,
        null);
  }

  private HistoryStore filled(int count) throws IOException {
    HistoryStore store = HistoryStore.open(folder);
    for (int n = (int) store.size(); n < count; n++) {
      store.add(entry(n));
    }
    return store;
  }

  /** Also requires that the index spares nearly all other entries from being read. */
  private static void assertFinds(
      HistoryStore store, Map<String, String> filters, IntPredicate wanted) throws IOException {
    HistoryQuery query = new HistoryQuery(filters);
    var search = new HistoryStore.Search(query.terms(), query.since(), query.until());
    AtomicInteger others = new AtomicInteger();
    List<HistoryStore.Row> rows =
        store.before(
            store.size(),
            search,
            entry -> query.matches(entry) || others.incrementAndGet() < 0,
            COUNT);

    assertThat(rows.stream().map(row -> (int) row.number()))
        .as(filters.toString())
        .containsExactlyElementsOf(
            IntStream.iterate((int) store.size() - 1, n -> n >= 0, n -> n - 1)
                .filter(wanted)
                .boxed()
                .toList());
    assertThat(others.get()).as(filters.toString()).isLessThan(COUNT / 10);
  }

  @Test
  void everyFilterFindsExactlyItsEntriesAlsoAfterADamagedIndex() throws IOException {
    try (HistoryStore store = filled(COUNT)) {
      store.commit("here", List.of());
    }
    byte[] index = Files.readAllBytes(folder.resolve("index-0"));
    Files.write(folder.resolve("index-0"), new byte[index.length]);

    try (HistoryStore store = HistoryStore.open(folder)) {
      assertThat(Files.readAllBytes(folder.resolve("index-0"))).isEqualTo(index);
      assertFinds(
          store,
          Map.of("key", "key-1", "requester", "ci-2", "state", "refused"),
          n -> n % 3 == 1 && n % 5 == 2 && n % 7 == 0);
      assertFinds(store, Map.of("approver", "ben"), n -> n % 11 == 0);
      assertFinds(store, Map.of("approver", "nobody"), n -> false);
      assertFinds(store, Map.of("state", "open"), n -> false);
      assertFinds(store, Map.of("text", "PP-4100.t"), n -> n == 4100);
      assertFinds(
          store, Map.of("text", " v17.0  app-41 "), n -> n == 417 || n == 4117 || n == 4167);
      for (String word : List.of("GRÖSSE", "gro\u0308ße", "本", "οδος")) {
        assertFinds(store, Map.of("text", word), n -> n == 70);
      }
      assertFinds(store, Map.of("text", hash("digest9")), n -> n == 9);
      assertFinds(store, Map.of("text", hash("id4095").substring(0, 7)), n -> n == 4095);
      assertFinds(
          store, Map.of("since", "5090", "until", "5100"), n -> time(n) >= 5090 && time(n) <= 5100);
      assertThat(store.find(hash("id199"), 5, 5)).map(HistoryStore.Row::entry).contains(entry(199));
      assertThat(store.find(hash("id199"), 6, 9000)).isEmpty();
    }
  }

  @Test
  void whatACrashLeavesBeyondTheCheckpointIsDropped() throws IOException {
    try (HistoryStore store = filled(10)) {
      store.commit("ten", List.of("archive"));
    }
    filled(COUNT).close();

    try (HistoryStore store = HistoryStore.open(folder)) {
      assertThat(store.size()).isEqualTo(10);
      assertThat(store.checkpoint().position()).isEqualTo("ten");
      assertThat(folder.resolve("index-0")).doesNotExist();
    }
  }

  @Test
  void damagedEntriesAreReportedAndThenReadAnew() throws IOException {
    try (HistoryStore store = filled(10)) {
      store.commit("ten", List.of("archive"));
    }
    Path entries = folder.resolve("entries");
    Files.write(entries, new byte[(int) Files.size(entries)]);

    assertThatThrownBy(() -> HistoryStore.open(folder)).hasMessageContaining("is damaged");
    try (HistoryStore store = HistoryStore.open(folder)) {
      assertThat(store.size()).isZero();
      assertThat(store.checkpoint()).isEqualTo(HistoryStore.Checkpoint.NONE);
    }
  }
}
