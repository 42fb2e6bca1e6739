package io.countersign.coordinator.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CatchUpWindowTest {
  private static final Duration SOON = Duration.ofMillis(500);

  private final CatchUpWindow window = CatchUpWindow.first(10, Duration.ZERO);

  private record Store(int length, long missing) implements RecordTaker.Keeper {
    @Override
    public void keep(Ring.Next next) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Optional<String> text(long sequence) {
      return sequence == missing ? Optional.empty() : Optional.of("x".repeat(length));
    }
  }

  @Test
  void aMessageIsBoundedInRecordsAndBytes() throws IOException {
    assertThat(window.read(new Store(1, 0), 5000)).hasSize(CatchUpWindow.MAX_RECORDS);
    assertThat(window.read(new Store(Wire.MAX_CONTENT / 3, 0), 5000)).hasSize(3);
    assertThat(window.read(new Store(Wire.MAX_CONTENT + 1, 0), 5000)).hasSize(1);
  }

  @Test
  void aMessageEndsAtTheCurrentRecordOrAGap() throws IOException {
    assertThat(window.read(new Store(1, 0), 14)).hasSize(4);
    assertThat(window.read(new Store(1, 13), 14)).hasSize(2);
  }

  @Test
  void theSizeFollowsTheNodesProgress() {
    assertThat(window.next(10, SOON).size()).isEqualTo(1);
    assertThat(window.next(12, SOON).size()).isEqualTo(4);
    assertThat(window.next(10, SOON).next(11, SOON).size()).isEqualTo(8);
    assertThat(window.next(500, SOON).size()).isEqualTo(CatchUpWindow.MAX_RECORDS);
    assertThat(window.next(10, Duration.ofMinutes(1)).size()).isEqualTo(CatchUpWindow.MAX_RECORDS);
  }
}
