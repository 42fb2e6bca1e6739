package io.countersign.protocol.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.log.LogEntry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RefusalSummaryTest {
  private final RefusalSummary summary =
      new RefusalSummary("satellite-refused", Map.Entry.comparingByValue());

  @Test
  void writesTheFirstRefusalAtOnceAndThenOneEntryAMinute() {
    assertThat(summary.due(Duration.ofSeconds(-10))).isEmpty();
    summary.add("c", "first");
    assertThat(summary.due(Duration.ofSeconds(-10))).isPresent();

    summary.add("a", "older");
    summary.add("a", "z");
    summary.add("b", "y");
    assertThat(summary.due(Duration.ofSeconds(49))).isEmpty();
    assertThat(summary.due(Duration.ofSeconds(50)))
        .contains(
            LogEntry.of(
                "satellite-refused",
                Map.of("counts", List.of("a=2", "b=1"), "details", List.of("y", "z"))));
    assertThat(summary.due(Duration.ofHours(1))).isEmpty();
  }
}
