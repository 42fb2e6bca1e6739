package io.countersign.coordinator.internal.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TimelineTest {
  @Test
  void aLongTimelineKeepsItsStartAndEndAndMarksTheGap() {
    Timeline timeline = Timeline.EMPTY;
    for (int attempt = 1; attempt <= 500; attempt++) {
      var failed = new RequestEvent.AttemptFailed(attempt, "no vote", List.of(), attempt);
      timeline = timeline.with(failed, RequestState.EMPTY, RequestState.EMPTY);
    }

    assertThat(timeline.moments()).hasSize(Timeline.MOMENTS_MAX);
    assertThat(timeline.moments())
        .extracting(Moment::time)
        .isSorted()
        .startsWith(1L)
        .endsWith(500L);
    assertThat(timeline.moments()).extracting(Moment::what).containsOnlyOnce("omitted");
  }

  @Test
  void theReasonOfAnEndingQuotesEveryRefusalWhole() {
    String reason = ("ada declined (" + "x".repeat(256) + "), ").repeat(3);
    Timeline timeline =
        Timeline.EMPTY.with(
            new RequestEvent.Failed(reason, 1), RequestState.EMPTY, RequestState.EMPTY);

    assertThat(timeline.moments()).extracting(Moment::detail).containsExactly(reason);
  }
}
