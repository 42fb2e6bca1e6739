package io.countersign.admin.internal.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PendingRefreshesTest {
  @Test
  void aRefreshAfterFurtherRecordsIsANewOne(@TempDir Path directory) throws IOException {
    TestRing made = TestRing.shared(2, 3, 2, 2);
    TestPeople people = new TestPeople(made);
    Ring ring = made.freshRing();
    PendingRefreshes begun = new PendingRefreshes(directory, Clock.systemUTC());
    begun.note(ring, ring.key(TestRing.MAIN).orElseThrow(), 1);
    people.take(ring, RingChange.of(ring).refresh(TestRing.MAIN));
    new TestResharing(made).commit(ring, TestRing.MAIN);
    assertThat(begun.isDone(ring, ring.key(TestRing.MAIN).orElseThrow())).isTrue();

    people.take(ring, people.add(RingChange.of(ring), "ada", List.of("device-1")));
    assertThat(begun.isDone(ring, ring.key(TestRing.MAIN).orElseThrow())).isFalse();

    // The note as release 0.4.0 wrote it.
    Path note = directory.resolve("begun-refresh-main");
    Files.writeString(note, Files.readString(note).replaceFirst(" until .*", ""));
    assertThat(begun.isDone(ring, ring.key(TestRing.MAIN).orElseThrow())).isTrue();
  }
}
