package io.countersign.deploy.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.InterimCoordinator;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a process verifies equal copies of a ring's records once, and others in full. */
@Isolated
class VerifiedRecordsTest {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);

  private final Path folder;
  private final List<String> chain = revoking(TestRing.VISITOR, "agent-1-1");

  VerifiedRecordsTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private static List<String> revoking(String... names) {
    Ring ring = RING.freshRing();
    List<String> texts = new ArrayList<>(List.of(RING.text()));
    for (String name : names) {
      Ring.Next next = ring.next(RING.next(ring, RingChange.of(ring).revoke(name)));
      ring.take(next);
      texts.add(next.text());
    }
    return texts;
  }

  private Path copy(List<String> texts) throws IOException {
    RecordFiles files =
        new RecordFiles(Files.createTempDirectory(folder, "node").resolve("ring.jws"));
    for (int sequence = 0; sequence < texts.size(); sequence++) {
      files.keep(sequence, texts.get(sequence));
    }
    return files.file(0);
  }

  private Ring load(List<String> texts) throws IOException {
    return VerifiedRecords.load(copy(texts), RING.pin());
  }

  @Test
  void anEqualCopyIsNotVerifiedAgain() throws IOException {
    Ring first = load(chain);

    assertThat(first.sequence()).isEqualTo(2);
    assertThat(load(chain).record()).isSameAs(first.record());
  }

  @Test
  void eachCopyGivesItsOwnLastRecord() throws IOException {
    for (int records : new int[] {3, 2, 3, 1, 2}) {
      assertThat(load(chain.subList(0, records)).sequence()).isEqualTo(records - 1);
    }
    assertThat(load(revoking("agent-2-1")).revokes(TestRing.VISITOR)).isFalse();
  }

  @Test
  void aRingThatAdvancesLeavesTheOthersAsTheyAre() throws IOException {
    List<String> shorter = chain.subList(0, 2);
    Ring first = load(shorter);
    Ring second = load(shorter);

    first.take(first.next(chain.get(2)));
    assertThat(second.sequence()).isEqualTo(1);
    second.take(second.next(chain.get(2)));
    assertThat(load(shorter).sequence()).isEqualTo(1);
  }

  @Test
  void anInterimCoordinatorStaysWithThePartyThatAcceptedIt() throws IOException {
    RingRecord.PartyEntry keys = new TestResharing(RING).newDevice(TestRing.COORDINATOR);
    RingRecord.PartyEntry entry =
        new RingRecord.PartyEntry(
            keys.name(),
            Role.COORDINATOR.label(),
            keys.address(),
            keys.identity(),
            keys.agreement(),
            keys.tls(),
            "",
            false);
    Path accepting = copy(chain);
    new RecordFiles(accepting).keep(InterimCoordinator.of(load(chain), entry));

    assertThat(VerifiedRecords.load(accepting, RING.pin()).interimCoordinator()).isPresent();
    assertThat(load(chain).interimCoordinator()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aCopyWithAWrongSignatureIsRefused(int sequence) throws IOException {
    load(chain);
    load(chain); // From now on, copies are compared with this one's bytes.
    String text = chain.get(sequence);
    String other = chain.get((sequence + 1) % chain.size());
    chain.set(
        sequence,
        text.substring(0, text.lastIndexOf('.')) + other.substring(other.lastIndexOf('.')));

    assertThatThrownBy(() -> load(chain))
        .isInstanceOfSatisfying(
            EvidenceException.class, e -> assertThat(e.check()).isEqualTo("ring-record:signature"));
  }

  @Test
  void aCopyWithOtherLineEndsIsEqualAndOneWithMoreTextIsNot() throws IOException {
    load(chain);
    Ring known = load(chain);
    Path first = copy(chain);
    Path last = new RecordFiles(first).file(2);

    Files.writeString(last, chain.get(2) + "\r\n");
    assertThat(VerifiedRecords.load(first, RING.pin()).record()).isSameAs(known.record());
    for (String more : List.of("\nmore", "!", "!")) {
      Files.writeString(last, chain.get(2) + more);
      assertThatThrownBy(() -> VerifiedRecords.load(first, RING.pin()))
          .isInstanceOf(EvidenceException.class);
    }
  }

  @Test
  void anotherPinIsRefused() throws IOException {
    load(chain);

    assertThatThrownBy(() -> VerifiedRecords.load(copy(chain), RING.pin().sha256()))
        .isInstanceOfSatisfying(
            EvidenceException.class, e -> assertThat(e.check()).isEqualTo("ring-record:pin"));
  }
}
