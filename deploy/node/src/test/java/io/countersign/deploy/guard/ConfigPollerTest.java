package io.countersign.deploy.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.RecordFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks how a node outside the cluster gets records from the other nodes of its machine. */
class ConfigPollerTest {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);

  private final Ring ring = RING.freshRing();
  private final Ring.Next first =
      ring.next(RING.next(ring, RingChange.of(ring).revoke(TestRing.VISITOR)));
  private final List<Long> logged = new ArrayList<>();
  private final Path home;

  ConfigPollerTest(@TempDir Path home) {
    this.home = home;
  }

  private RecordFolder records(String node) throws IOException {
    return RecordFolder.beside(Files.createDirectories(home.resolve(node)).resolve("ring.jws"));
  }

  private void poll(RecordFolder own) {
    new ConfigPoller(TestRing.COORDINATOR, own, ring, next -> logged.add(next.sequence()))
        .read(true);
  }

  @Test
  void takesTheRecordOfANeighbourAlsoThroughTheLinkOfAUnit() throws IOException {
    records("nodes/fra").keep(first);
    RecordFolder own = records("nodes/fra-pulse");
    Path link = Files.createSymbolicLink(home.resolve("fra-pulse"), Path.of("nodes/fra-pulse"));

    poll(RecordFolder.beside(link.resolve("ring.jws")));

    assertThat(ring.revokes(TestRing.VISITOR)).isTrue();
    assertThat(logged).containsExactly(1L);
    assertThat(own.text(1)).contains(first.text());
  }

  @Test
  void aDamagedCopyIsNotKeptAndDoesNotHideAGoodOne() throws IOException {
    RecordFolder own = records("nodes/fra-pulse");
    RecordFolder damaged = records("nodes/fra");
    damaged.keep(first);
    Files.writeString(damaged.file(1), first.text().substring(0, first.text().length() - 8));

    poll(own);
    assertThat(own.text(1)).isEmpty();

    records("nodes/fra-coordinator").keep(first);
    poll(own);
    assertThat(logged).containsExactly(1L);
  }

  @Test
  void looksNowhereOutsideTheDirectoryOfARing() throws IOException {
    records("srv/fra").keep(first);

    poll(records("srv/fra-pulse"));

    assertThat(logged).isEmpty();
  }
}
