package io.countersign.service.internal.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.testing.PostgresServer;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StoreMove;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoresIT {
  private static final Label LABEL = TestKeys.label("a", KeyType.AES_256);

  private static void assertComparesAndSets(Storage store) {
    byte[] value = {1};
    assertThat(store.put("a/%'ü", 1, value)).isFalse();
    assertThat(store.put("a/%'ü", 0, value)).isTrue();
    assertThat(store.put("a/%'ü", 0, value)).isFalse();
    assertThat(store.put("a/%'ü", 1, new byte[] {2})).isTrue();
    assertThat(store.put("a/../b", 0, value)).isTrue();
    assertThat(store.list("a/%"))
        .containsExactly(new Storage.Row("a/%'ü", 2, Octets.of(new byte[] {2})));
    assertThat(store.delete("a/%'ü", 1)).isFalse();
    assertThat(store.delete("a/%'ü", 2)).isTrue();
    assertThat(store.list("a/")).extracting(Storage.Row::name).containsExactly("a/../b");
    assertThatThrownBy(() -> store.put("big", 0, new byte[Storage.MAX_VALUE + 1]))
        .hasMessageContaining("limit");
  }

  @Test
  void filesSurviveARestartAndNameADamagedFile(@TempDir Path folder) throws Exception {
    try (Storage store = Storage.files(folder)) {
      assertComparesAndSets(store);
    }
    try (Storage store = Storage.files(folder)) {
      assertThat(store.list("")).hasSize(1);
    }
    Path file = folder.resolve("x.row");
    Map.of(
            "{\"v\":1,\"name\":\"a\",\"version\":1,\"value\":\"\"}", "another row",
            "{\"v\":2}", "version 2",
            "", "x.row")
        .forEach((text, reason) ->
            assertThatThrownBy(() -> Storage.files(Files.writeString(file, text).getParent()))
                .hasMessageContaining(reason));
  }

  @Test
  void serversThatShareADatabaseAgree() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try (PostgresServer postgres = PostgresServer.start()) {
      String database = postgres.createDatabase();
      CyclicBarrier together = new CyclicBarrier(2);
      Callable<List<String>> server = () -> rotations(database, together);
      List<Future<List<String>>> both = threads.invokeAll(List.of(server, server));
      assertThat(both.get(0).get()).isEqualTo(both.get(1).get()).hasSize(5).doesNotHaveDuplicates();

      try (Storage other = store(database, "other");
          Connection admin = DriverManager.getConnection(database, PostgresServer.USER, "");
          Statement statement = admin.createStatement()) {
        assertThat(other.list("")).isEmpty();
        statement.execute(
            "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity"
                + " WHERE application_name = 'countersign-service'");
        assertComparesAndSets(other);
      }
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  @Tag("slow")
  void aMoveSurvivesCrashesKeepsEveryRowAndOverwritesNothing(@TempDir Path node) throws Exception {
    Path folder = node.resolve("store");
    List<Storage.Row> rows;
    byte[] randomKey;
    try (Storage files = Storage.files(folder);
        KeyServer server = TestKeys.open(files)) {
      server.rotate(LABEL, "officer");
      server.rotate(BaseKey.TOKEN.label(), "officer");
      randomKey = Probes.encoded(server.current(BaseKey.TOKEN.label(), ""));
      files.put("a/%'\"ü,{}", 0, new byte[0]);
      files.put("large", 0, new byte[Storage.MAX_VALUE]);
      rows = files.list("");
      assertThatThrownBy(() -> StoreMove.run(folder, files, entry -> {}))
          .hasMessageContaining("needs a database");
    }
    try (PostgresServer postgres = PostgresServer.start()) {
      String database = postgres.createDatabase();
      try (Storage used = store(database, "used");
          Storage target = store(database, "test")) {
        used.put("theirs", 0, new byte[] {1});
        assertThatThrownBy(() -> StoreMove.run(folder, used, entry -> {}))
            .hasMessageContaining("other rows");
        assertThat(used.list("")).hasSize(1);
        for (String kind : List.of("store-moving", "store-moved")) {
          assertThat(target.list("")).isEmpty();
          assertThatThrownBy(() -> StoreMove.run(folder, target, crashAt(kind))).hasMessage(kind);
        }

        StoreMove.run(folder, target, entry -> {});
        assertThat(target.list("")).isEqualTo(rows);
        try (KeyServer server = TestKeys.open(target)) {
          assertThat(Probes.encoded(server.current(BaseKey.TOKEN.label(), "")))
              .isEqualTo(randomKey);
          assertThat(server.rotate(LABEL, "officer").version()).isEqualTo(2);
        }
        StoreMove.run(folder, target, crashAt("store-moving"));
      }
    }
    assertThat(folder).doesNotExist();
    try (Storage kept = Storage.files(node.resolve("store.moved"))) {
      assertThat(kept.list("")).isEqualTo(rows);
    }
  }

  private static Consumer<LogEntry> crashAt(String kind) {
    return entry -> {
      if (entry.kind().equals(kind)) {
        throw new IllegalStateException(kind);
      }
    };
  }

  private static Storage store(String database, String domain) {
    return Storage.postgres(database, PostgresServer.USER, "", domain);
  }

  /** Makes both servers generate a key before either writes it, and returns the current keys. */
  private static List<String> rotations(String database, CyclicBarrier together) throws Exception {
    Consumer<KeyEvent> meet =
        event -> {
          if (event.label().equals(LABEL.name())) {
            try {
              together.await(1, TimeUnit.MINUTES);
            } catch (Exception e) {
              throw new IllegalStateException(e);
            }
          }
        };
    List<String> keys = new ArrayList<>();
    try (Storage store = store(database, "test");
        KeyServer server =
            KeyServer.open(
                new Roots(List.of(TestKeys.root()), () -> 1, /* askedForEarlier= */ false),
                TestKeys.DOMAIN,
                store,
                TestKeys.SETTINGS,
                TestKeys.SETTINGS.openEngines(),
                engine -> true,
                meet,
                Clock.systemUTC())) {
      for (int i = 0; i < 5; i++) {
        String uid = server.rotate(LABEL, "officer").uid();
        keys.add(uid + Octets.of(Probes.encoded(server.current(LABEL, ""))).hex());
      }
    }
    return keys;
  }
}
