package io.countersign.service.internal.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.storage.MemoryStorage;
import io.countersign.service.internal.storage.Storage;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class SealedRowsTest {
  private static final Label A = TestKeys.label("a", KeyType.AES_256);
  private static final Label B = TestKeys.label("b", KeyType.AES_256);

  private final MemoryStorage storage = new MemoryStorage();
  private final KeyServer server = TestKeys.open(storage);

  private Storage.Row row(String name) {
    return storage.get(name).orElseThrow();
  }

  private void assertRefused(long version, byte[] value) {
    storage.rows.put("key/a", new Storage.Row("key/a", version, Octets.of(value)));
    Probes.assertFails(
        KeyException.Kind.DAMAGED, "key/a", () -> TestKeys.open(storage).current(A, ""));
  }

  @Test
  void refusesAChangedOrSwappedRow() {
    server.current(A, "");
    server.current(B, "");
    byte[] good = row("key/a").value().toByteArray();
    for (int at : new int[] {0, 1, 17, 40, good.length - 1}) {
      byte[] changed = good.clone();
      changed[at] ^= 2;
      assertRefused(1, changed);
    }
    assertRefused(1, new byte[0]);
    assertRefused(1, Arrays.copyOf(good, 20));
    assertRefused(2, good);
    assertRefused(1, row("key/b").value().toByteArray());
  }

  @Test
  void refusesAnotherDomainOrRoot() {
    assertDoesNotOpen(TestKeys.root(), new Domain("test", true));
    assertDoesNotOpen(TestKeys.root(), new Domain("other", false));
    assertDoesNotOpen(new byte[32], TestKeys.DOMAIN);
  }

  private void assertDoesNotOpen(byte[] root, Domain domain) {
    Probes.assertFails(
        KeyException.Kind.DAMAGED,
        "another name, domain or root key",
        () ->
            KeyServer.open(
                new Roots(List.of(root), () -> 1, /* askedForEarlier= */ false),
                domain,
                storage,
                TestKeys.SETTINGS,
                List.of(),
                engine -> true,
                event -> {},
                Clock.systemUTC()));
  }

  @Test
  void aRunningServerRefusesARollbackAndADeletion() {
    server.current(A, "");
    Storage.Row old = row("key/a");
    server.rotate(A, "");
    Storage.Row latest = row("key/a");
    Runnable use = () -> server.current(A, "");

    storage.rows.put("key/a", old);
    server.refresh();
    Probes.assertFails(KeyException.Kind.DAMAGED, "rolled back", use);
    // The same row version, with another key.
    TestKeys.open(storage).rotate(A.with("HS512", KeyType.HMAC_512), "");
    Probes.assertFails(KeyException.Kind.DAMAGED, "rolled back", use);
    server.refresh();
    Probes.assertFails(KeyException.Kind.DAMAGED, "rolled back", use);
    storage.rows.remove("key/a");
    Probes.assertFails(KeyException.Kind.DAMAGED, "deleted", use);

    storage.rows.put("key/a", latest);
    assertThat(server.current(A, "").info().version()).isEqualTo(2);
  }

  @Test
  void keepsTheRowsOfOthersApartAndSecret() {
    byte[] secret = "a second factor".getBytes(StandardCharsets.UTF_8);
    assertThat(server.rows("logon").put("ü", 0, secret)).isTrue();
    assertThat(server.rows("logon").list(""))
        .containsExactly(new Storage.Row("ü", 1, Octets.of(secret)));
    assertThat(server.rows("pages").list("")).isEmpty();
    assertThat(row("state/logon/ü").value().hex()).doesNotContain(Octets.of(secret).hex());
  }

  @Test
  void nothingWorksAfterSealing() throws Exception {
    KeyHandle key = server.current(A, "");
    Probes.seal(key);
    Storage rows = server.rows("logon");
    server.close();
    assertThat(server.cached()).isZero();
    assertThatThrownBy(() -> Probes.seal(key)).hasMessageContaining("sealed");
    assertThatThrownBy(() -> server.current(A, "")).hasMessageContaining("sealed");
    assertThatThrownBy(() -> rows.put("x", 0, new byte[1])).hasMessageContaining("sealed");
  }
}
