package io.countersign.service.internal.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.service.internal.storage.MemoryStorage;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StorageException;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RolloverIT {
  private static final Label LABEL = TestKeys.label("invoices", KeyType.AES_256);

  private final MemoryStorage storage = new MemoryStorage();
  private final KeyServer server = TestKeys.open(storage);

  private static Label under(long serial, KeyType type) {
    return new Label(LABEL.name(), type.name(), type, LABEL.cache(), false, false, serial);
  }

  private static List<KeyInfo.State> states(KeyServer server) {
    return server.search(key -> key.label().equals(LABEL.name())).stream()
        .map(KeyInfo::state)
        .toList();
  }

  @Test
  void oldDataOpensAfterRotationsAChangeOfMechanismAndARestart() throws Exception {
    assertThat(server.all(LABEL, "a")).isEmpty();
    KeyHandle first = server.current(LABEL, "a");
    byte[] sealed = Probes.seal(first);
    KeyInfo second = server.rotate(LABEL, "officer");
    assertThat(server.current(LABEL, "a").uid()).isEqualTo(second.uid());
    assertThat(Probes.encoded(server.current(LABEL, "a"))).isNotEqualTo(Probes.encoded(first));
    Label changed = under(2, KeyType.AES_128);
    assertThat(Probes.encoded(server.current(changed, "a"))).hasSize(16);
    server.rotate(BaseKey.WRAP_ENCRYPT.label(), "officer");

    // Nothing needs the first wrapping key any more.
    SealedRows rows =
        new SealedRows(storage, new MasterKey(TestKeys.root()), TestKeys.DOMAIN, "key/");
    assertThat(new Histories(rows, Clock.systemUTC()).read(LABEL.name()).versions())
        .hasSize(3)
        .allMatch(version -> version.wrappedUnder().startsWith("base/wrap-encrypt:2-"));

    KeyServer restarted = TestKeys.open(storage);
    KeyHandle old = restarted.find(changed, first.uid(), "a").orElseThrow();
    assertThat(old.mechanism()).isEqualTo("AES_256");
    Probes.assertOpens(old, sealed);
    assertThat(states(restarted))
        .containsExactly(KeyInfo.State.OLD, KeyInfo.State.OLD, KeyInfo.State.CURRENT);
  }

  @Test
  void aServerWithAnOlderPolicyDoesNotChangeTheMechanismBack() {
    String first = server.current(LABEL, "a").uid();
    server.current(under(2, KeyType.AES_128), "a");
    KeyServer lagging = TestKeys.open(storage);
    assertThat(lagging.current(LABEL, "a").uid()).isEqualTo(first);
    Probes.assertFails(KeyException.Kind.UNAVAILABLE, "policy 2", () -> lagging.rotate(LABEL, "o"));
    assertThat(server.current(under(3, KeyType.AES_256), "a").info().version()).isEqualTo(3);
  }

  @Test
  void aUidOpensOnlyUnderItsOwnLabel() {
    String uid = server.current(LABEL, "a").uid();
    assertThat(KeyInfo.labelOf(uid)).contains("invoices");
    assertThat(server.find(TestKeys.label("other", KeyType.AES_256), uid, "a")).isEmpty();
    assertThat(server.find(LABEL, server.current(BaseKey.TOKEN.label(), "").uid(), "a")).isEmpty();
    for (String bad : List.of("", "invoices", uid + "\n", "invoices:1-0000000000000000")) {
      assertThat(server.find(LABEL, bad, "a")).isEmpty();
    }
  }

  @Test
  void anotherServerLoadsANewVersionBeforeItIsCurrent() {
    server.current(LABEL, "a");
    KeyServer other = TestKeys.open(storage);
    other.prefetch(List.of(LABEL));
    assertThat(other.cached()).isEqualTo(1);
    List<String> acts = new ArrayList<>();
    KeyServer rotating =
        audited(event -> {
          other.refresh();
          acts.add(event.action() + " " + states(other) + " " + other.cached());
        });
    String uid = rotating.rotate(LABEL, "officer").uid();
    assertThat(acts).containsExactly("create [CURRENT] 1", "activate [CURRENT, NEW] 2");
    other.refresh();
    assertThat(other.current(LABEL, "a").uid()).isEqualTo(uid);
  }

  @Test
  void nothingChangesIfTheAuditLogFails() {
    KeyServer unaudited =
        audited(event -> {
          throw new IllegalStateException("disk full");
        });
    Map<String, Storage.Row> before = Map.copyOf(storage.rows);
    assertThatThrownBy(() -> unaudited.current(LABEL, "a")).hasMessage("disk full");
    assertThat(storage.rows).isEqualTo(before);
  }

  private KeyServer audited(Consumer<KeyEvent> audit) {
    return KeyServer.open(
        new Roots(List.of(TestKeys.root()), () -> 1, /* askedForEarlier= */ false),
        TestKeys.DOMAIN,
        storage,
        TestKeys.SETTINGS,
        TestKeys.SETTINGS.openEngines(),
        engine -> true,
        audit,
        Clock.systemUTC());
  }

  /** Fails before (even points) or after (odd points) one write. */
  private static final class Crashing extends MemoryStorage {
    int pointsLeft = Integer.MAX_VALUE;

    @Override
    public synchronized boolean put(String name, long expected, byte[] value) {
      point();
      boolean written = super.put(name, expected, value);
      point();
      return written;
    }

    private void point() {
      if (pointsLeft-- == 0) {
        throw new StorageException("crash", null);
      }
    }
  }

  @Test
  void aCrashAtAnyWriteLosesNoKey() throws Exception {
    Label changed = under(2, KeyType.AES_128);
    Consumer<KeyServer> work =
        keys -> {
          keys.rotate(changed, "officer");
          keys.rotate(BaseKey.WRAP_ENCRYPT.label(), "officer");
          keys.current(TestKeys.label("unused", KeyType.HMAC_256), "a");
        };
    int writes = 7;
    for (int point = 0; point <= 2 * writes; point++) {
      Crashing store = new Crashing();
      KeyServer before = TestKeys.open(store);
      KeyHandle first = before.current(LABEL, "a");
      byte[] sealed = Probes.seal(first);
      store.pointsLeft = point;
      if (point < 2 * writes) {
        assertThatThrownBy(() -> work.accept(before)).hasMessage("crash");
      } else {
        work.accept(before);
      }
      store.pointsLeft = Integer.MAX_VALUE;

      KeyServer after = TestKeys.open(store);
      Probes.assertOpens(after.find(LABEL, first.uid(), "a").orElseThrow(), sealed);
      assertThat(states(after)).containsOnlyOnce(KeyInfo.State.CURRENT);
      work.accept(after);
      assertThat(after.search(key -> key.state() == KeyInfo.State.NEW)).isEmpty();
      for (KeyHandle each : after.all(changed, "a")) {
        Probes.assertOpens(each, Probes.seal(each));
      }
    }
  }

  @Test
  void aKilledProcessLosesNoKey(@TempDir Path folder) throws Exception {
    Process process = Probes.java(Rotating.class, folder).redirectErrorStream(true).start();
    List<String> lines = new ArrayList<>();
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      output.lines().filter(line -> line.startsWith("invoices:")).limit(10).forEach(lines::add);
      assertThatThrownBy(() -> Storage.files(folder)).hasMessageContaining("another service");
      assertThat(process.destroyForcibly().waitFor()).isEqualTo(128 + 9);
    } finally {
      process.destroyForcibly();
    }
    assertThat(lines).hasSize(10);
    try (Storage files = Storage.files(folder)) {
      KeyServer after = TestKeys.open(files);
      for (String line : lines) {
        String[] parts = line.split(" ", -1);
        Probes.assertOpens(
            after.find(LABEL, parts[0], "a").orElseThrow(), HexFormat.of().parseHex(parts[1]));
      }
      assertThat(after.rotate(LABEL, "officer").version()).isGreaterThan(10);
    }
  }

  /** Rotates a label and its wrapping key, and prints a ciphertext of each version. */
  static final class Rotating {
    private Rotating() {}

    public static void main(String[] arguments) throws GeneralSecurityException {
      KeyServer server = TestKeys.open(Storage.files(Path.of(arguments[0])));
      for (int i = 0; i < 900; i++) {
        server.rotate(LABEL, "officer");
        KeyHandle key = server.current(LABEL, "a");
        System.out.println(key.uid() + " " + HexFormat.of().formatHex(Probes.seal(key)));
        server.rotate(BaseKey.WRAP_ENCRYPT.label(), "officer");
      }
    }
  }
}
