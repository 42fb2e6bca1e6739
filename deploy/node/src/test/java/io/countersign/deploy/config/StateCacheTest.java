package io.countersign.deploy.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.config.internal.StateCache;
import io.countersign.deploy.config.internal.StateFile;
import io.countersign.deploy.config.internal.VerifiedChain;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Record 1 is damaged once the cache is written, so a load succeeds only if it skips that record.
 */
class StateCacheTest {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private final Ring ring = RING.freshRing();
  private final RecordFiles records;
  private final List<String> texts = new ArrayList<>();
  private final Path conf;
  private final Path cache;

  StateCacheTest(@TempDir Path folder) throws IOException {
    conf = Files.createFile(folder.resolve("client.conf"));
    cache = folder.resolve("state.cache");
    records = new RecordFiles(Files.writeString(folder.resolve("ring.jws"), RING.text()));
    revoke(TestRing.VISITOR);
    revoke("agent-1-1");
    load();
    Files.writeString(records.file(1), "damaged");
  }

  private void revoke(String name) throws IOException {
    records.add(ring, ring.sequence() + 1, RING.next(ring, RingChange.of(ring).revoke(name)));
    texts.add(records.text(ring.sequence()).orElseThrow());
  }

  private Ring load() throws IOException {
    return load(RING.pin(), Optional.empty());
  }

  private Ring load(Octets pin, Optional<StateFile> state) throws IOException {
    return new StateCache(conf, records.file(0), pin, state).load();
  }

  private void assertVerifiesAll() {
    assertThatThrownBy(this::load).hasMessageContaining("000001.jws");
  }

  @Test
  void onlyNewerRecordsAreVerified() throws IOException {
    revoke("agent-1-2");
    assertThat(RingState.encode(load())).isEqualTo(RingState.encode(ring));

    Files.writeString(records.file(2), "damaged");
    Files.copy(records.file(3), records.file(4));
    assertThatThrownBy(this::load).hasMessageContaining("000004.jws");
  }

  @Test
  void theCacheSparesOnlyAnEqualCopyItsVerification(@TempDir Path node) throws IOException {
    revoke("agent-1-2");
    load();
    RecordFiles copy = new RecordFiles(Files.copy(records.file(0), node.resolve("ring.jws")));
    for (int sequence = 1; sequence <= texts.size(); sequence++) {
      copy.keep(sequence, texts.get(sequence - 1));
    }
    Optional<VerifiedChain> cached =
        new StateCache(conf, records.file(0), RING.pin(), Optional.empty()).read();
    VerifiedRecords known = new VerifiedRecords(cached);
    RingRecord restored = cached.orElseThrow().ring().record();

    assertThat(known.read(copy.file(0), RING.pin()).record()).isSameAs(restored);
    assertThat(VerifiedRecords.load(copy.file(0), RING.pin()).record())
        .as("a node's start")
        .isNotSameAs(restored);
    assertThatThrownBy(() -> known.read(records.file(0), RING.pin()))
        .hasMessageContaining("000001.jws");
    Files.delete(records.file(1));
    assertThat(known.read(records.file(0), RING.pin()).sequence()).isZero();
    assertThat(known.read(copy.file(0), RING.pin()).record())
        .as("after a copy that lags")
        .isSameAs(restored);
  }

  @Test
  void aDamagedCacheIsIgnored() throws IOException {
    String whole = Files.readString(cache);
    for (String damaged :
        List.of(
            "",
            whole.substring(0, whole.length() / 2),
            whole.replace("\"revoked\":true", "\"revoked\":false"),
            whole.replaceFirst(" - ", " - another-build"))) {
      Files.writeString(cache, damaged);
      assertVerifiesAll();
    }
  }

  @Test
  void aCacheThatOthersCanWriteIsIgnored() throws IOException {
    Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rw-rw----"));
    assertVerifiesAll();
  }

  @Test
  void aCacheOfAnotherPinOrOfARemovedRecordIsIgnored() throws IOException {
    assertThatThrownBy(() -> load(ring.hash(), Optional.empty()))
        .hasMessageContaining("ring-record:pin");
    Files.delete(records.file(2));
    assertVerifiesAll();
  }

  @Test
  void aCacheThatCannotBeWrittenStopsNothing() throws IOException {
    Files.delete(records.file(1));
    Files.delete(cache);
    Files.createDirectory(cache);

    assertThat(load().hash()).isEqualTo(RING.pin());
    assertThat(conf.getParent()).isDirectoryNotContaining("glob:**.new");
  }

  @Test
  void aPinnedStateReplacesTheRecordsBeforeIt() throws IOException {
    byte[] state = RingState.encode(ring);
    Path file = Files.write(conf.resolveSibling("ring.state"), state);
    Optional<StateFile> pinned = Optional.of(new StateFile(file, Octets.of(state).sha256()));
    Files.delete(cache);
    revoke("agent-1-2");

    assertThat(RingState.encode(load(RING.pin(), pinned))).isEqualTo(RingState.encode(ring));
    assertThatThrownBy(() -> load(ring.hash(), pinned)).hasMessageContaining("another ring");
    assertThatThrownBy(() -> load(RING.pin(), Optional.of(new StateFile(file, ring.hash()))))
        .hasMessageContaining("client.conf pins");
  }
}
