package io.countersign.service.internal.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.storage.MemoryStorage;
import io.countersign.service.internal.storage.Storage;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RootRolloverTest {
  private static final Label LABEL =
      new Label("invoices", "A256GCM", KeyType.AES_256, Duration.ZERO, false, false, 1);
  private static final byte[] SECOND = Octets.EMPTY.sha256().toByteArray();

  @TempDir Path folder;
  private int minVersion = 1;
  private boolean askedForEarlier = true;

  private KeyServer rotated(Storage storage, Consumer<KeyEvent> audit) {
    return KeyServer.open(
        new Roots(List.of(TestKeys.root(), SECOND), () -> minVersion, askedForEarlier),
        TestKeys.DOMAIN,
        storage,
        TestKeys.SETTINGS,
        List.of(),
        engine -> true,
        audit,
        Clock.systemUTC());
  }

  private static String fill(Storage storage) {
    try (KeyServer keys = TestKeys.open(storage)) {
      keys.rows("link").put("keys", 0, new byte[] {7});
      return keys.current(LABEL, "").uid();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void anInterruptedMoveLosesNothingAndLocksTheEarlierRootOut(int acts) {
    minVersion = 2;
    try (Storage storage = Storage.files(folder.resolve("store"))) {
      String old = fill(storage);
      AtomicInteger left = new AtomicInteger(acts);
      assertThatThrownBy(() ->
              rotated(
                  storage,
                  event -> {
                    if (left.getAndDecrement() == 0) {
                      throw new IllegalStateException("crash");
                    }
                  }))
          .hasMessage("crash");
      assertThat(Roots.before(2, SECOND, TestKeys.DOMAIN, storage)).isEmpty();

      try (KeyServer keys = rotated(storage, event -> {})) {
        assertThat(keys.current(LABEL, "").uid()).startsWith("invoices:2-");
        assertThat(keys.storeOnly()).extracting(KeyInfo::uid).containsExactly(old);
        assertThat(keys.hasIssued(old)).isTrue();
        assertThat(keys.rows("link").get("keys").orElseThrow().value().hex()).isEqualTo("07");
      }
      assertThat(Roots.before(2, SECOND, TestKeys.DOMAIN, storage))
          .containsExactly(TestKeys.root());
      assertThatThrownBy(() -> TestKeys.open(storage)).isInstanceOf(KeyException.class);
    }
  }

  @Test
  void anEarlierRootGivesKeysAndRowsOnlyUntilItIsRetired() {
    try (Storage lost = Storage.files(folder.resolve("lost"));
        Storage storage = Storage.files(folder.resolve("store"));
        KeyServer keys = rotated(storage, event -> {})) {
      String old = fill(lost);
      storage.put(
          "state/link/keys", 0, lost.get("state/link/keys").orElseThrow().value().toByteArray());
      assertThat(keys.recover(LABEL, old, "", seen -> false)).map(KeyHandle::uid).contains(old);
      assertThat(keys.current(LABEL, "").uid()).isNotEqualTo(old);
      assertThat(keys.rows("link").get("keys")).isPresent();

      minVersion = 2;
      askedForEarlier = false;
      assertThat(storage.delete("root/before-2", 1)).isTrue();
      rotated(storage, event -> {}).close();
      assertThat(keys.recover(LABEL, old, "", seen -> false)).isEmpty();
      assertThatThrownBy(() -> keys.rows("link").get("keys")).isInstanceOf(KeyException.class);
    }
  }

  @Test
  void aKeyThatDataNamedBeforeTheRetirementIsNotedInTheStore() {
    String old = fill(new MemoryStorage());
    try (Storage storage = Storage.files(folder.resolve("store"))) {
      try (KeyServer keys = rotated(storage, event -> {})) {
        assertThat(keys.recover(LABEL, old, "", seen -> false)).isPresent();
      }
      minVersion = 2;
      try (KeyServer keys = rotated(storage, event -> {})) {
        assertThat(keys.seenEarlierKeys()).containsExactly(old);
        assertThat(keys.recover(LABEL, old, "", seen -> seen)).map(KeyHandle::uid).contains(old);
      }
    }
  }

  @Test
  void endsAllTokensAndPassesOverADamagedLabel() {
    try (Storage storage = new MemoryStorage()) {
      var _ = fill(storage);
      storage.put("key/broken", 0, new byte[64]);
      byte[] before = firstTokenKey(storage, TestKeys.root());
      try (KeyServer keys = rotated(storage, event -> {})) {
        assertThat(keys.current(LABEL, "").uid()).startsWith("invoices:2-");
      }
      assertThat(firstTokenKey(storage, SECOND)).isNotEqualTo(before);
    }
  }

  private static byte[] firstTokenKey(Storage storage, byte[] sealing) {
    Clock clock = Clock.systemUTC();
    Histories histories =
        new Histories(
            new SealedRows(storage, new MasterKey(sealing), TestKeys.DOMAIN, KeyServer.KEYS),
            clock);
    Roots roots = new Roots(List.of(TestKeys.root()), () -> 1, false);
    return new Rollover(histories, roots, TestKeys.DOMAIN, event -> {}, clock)
        .unwrap(histories.read("base/token").numbered(1).orElseThrow())
        .secret();
  }
}
