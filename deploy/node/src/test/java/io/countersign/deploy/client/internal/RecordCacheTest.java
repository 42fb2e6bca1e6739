package io.countersign.deploy.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test starts with records 0 to 2 and their cached state. */
class RecordCacheTest {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final String DAMAGED = "your copy of record 1 is damaged";

  private final Ring ring = RING.freshRing();
  private final List<String> texts = new ArrayList<>(List.of(RING.text()));
  private final Path caches;
  private final Path directory;

  RecordCacheTest(@TempDir Path home) {
    caches = home.resolve("connections");
    directory = caches.resolve(RING.pin().hex());
    open().add(RING.text());
    open().add(revoking(TestRing.VISITOR));
    open().add(revoking("agent-1-1"));
    open().requireIntact();
  }

  private RecordCache open() {
    return new RecordCache(caches, RING.pin(), warning -> {});
  }

  private String revoking(String name) {
    String text = RING.next(ring, RingChange.of(ring).revoke(name));
    ring.take(ring.next(text));
    texts.add(text);
    return text;
  }

  private void damage(String file) throws IOException {
    Files.writeString(directory.resolve(file), "damaged");
  }

  @Test
  void onlyNewerRecordsAreVerified() throws IOException {
    damage("records/000001.jws");
    open().add(revoking("agent-1-2"));

    assertThat(RingState.encode(open().ring())).isEqualTo(RingState.encode(ring));
    assertThatThrownBy(() -> open().add(texts.get(2))).hasMessageContaining("ring-record:sequence");
    damage("records/000004.jws");
    assertThatThrownBy(this::open).hasMessageContaining("is damaged");
  }

  @Test
  void theHistoryHasCachedAndNewRecords() {
    RecordCache cache = open();
    cache.add(revoking("agent-1-2"));

    assertThat(cache.texts()).isEqualTo(texts);
    assertThat(cache.texts()).as("a second time").isEqualTo(texts);
  }

  @Test
  void theHistoryAndTheDiagnosisFindADamagedRecord() throws IOException {
    damage("records/000001.jws");
    RecordCache cache = open();

    assertThatThrownBy(cache::requireIntact).hasMessageContaining(DAMAGED);
    assertThatThrownBy(cache::texts).hasMessageContaining(DAMAGED);
  }

  @Test
  void aTornStateLosesNoRecord() throws IOException {
    damage("state.cache");

    assertThat(open().ring().hash()).isEqualTo(ring.hash());
  }

  @ParameterizedTest
  @ValueSource(strings = {"..", ".", "state.cache"})
  void aStateThatOthersCanReplaceIsIgnored(String shared) throws IOException {
    undoRevocationsInState();
    Files.setPosixFilePermissions(
        directory.resolve(shared), PosixFilePermissions.fromString("rwxrwx---"));

    assertThat(open().ring().revokes(TestRing.VISITOR)).isTrue();
  }

  @Test
  void theHistoryFindsAForgedState() throws IOException {
    undoRevocationsInState();

    assertThatThrownBy(open()::texts).hasMessageContaining("contradicts the ring's records");
  }

  private void undoRevocationsInState() throws IOException {
    Path file = directory.resolve("state.cache");
    String[] parts = Files.readString(file).split("\n", 2);
    String forged = parts[1].replace("\"revoked\":true", "\"revoked\":false");
    Files.writeString(file, parts[0].replace(checksum(parts[1]), checksum(forged)) + "\n" + forged);
  }

  private static String checksum(String state) {
    CRC32 sum = new CRC32();
    sum.update(state.getBytes(StandardCharsets.UTF_8));
    return Long.toHexString(sum.getValue());
  }
}
