package io.countersign.coordinator.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.status.Activity.Point;
import io.countersign.coordinator.internal.status.Activity.Step;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ActivityTest {
  private Instant now = Instant.ofEpochSecond(3630);
  private final Activity activity = new Activity(() -> now);

  @Test
  void pointsHaveCountsAndPercentilesAndNoGaps() {
    for (int i = 1; i <= 100; i++) {
      activity.accepted();
      activity.signed(Duration.ofMillis(i * 100L + 1));
    }
    now = now.plusSeconds(120);
    activity.unsigned(RequestView.REFUSED);

    assertThat(activity.series(Step.MINUTE).points())
        .containsExactly(
            new Point(3600, 100, 100, 0, 0, 5000, 9500),
            new Point(3660, 0, 0, 0, 0, 0, 0),
            new Point(3720, 0, 0, 1, 0, 0, 0));
    assertThat(activity.series(Step.HOUR).points())
        .containsExactly(new Point(3600, 100, 100, 1, 0, 5000, 9500));
  }

  @Test
  void aSeriesKeepsOnlyItsLatestPoints() {
    for (int minute = 0; minute < 500; minute++) {
      now = now.plusSeconds(60);
      activity.accepted();
    }
    Activity.Series series = activity.series(Step.MINUTE);
    assertThat(series.since()).isEqualTo(3630);
    assertThat(series.points()).hasSize(180).allMatch(point -> point.accepted() == 1);
  }
}
