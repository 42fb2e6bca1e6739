package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.simulate.Outcome;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates lives in which nothing paused may be signed, and every pause must end. */
class PausedLifeIT {
  private final List<String> lines = new ArrayList<>();

  @Test
  void aPauseStopsAHostileCoordinatorUntilTwoPeopleResume() {
    assertStopsAndResumes(live(Event.PAUSE));
  }

  @ParameterizedTest
  @EnumSource(names = {"REPLACE_CARDS", "EXPIRE_CARDS", "REPLACE_DEVICE", "ROLL_BACK", "RESTORE"})
  @Tag("slow")
  void aPauseOutlasts(Event event) {
    assertStopsAndResumes(live(Event.BACK_UP, Event.PAUSE, event));
  }

  @Test
  @Tag("slow")
  void aPauseThatABackupBringsBackEndsAgain() {
    assertStopsAndResumes(
        live(Event.PAUSE, Event.BACK_UP, Event.RESUME, Event.RESTORE, Event.REPLACE_CARDS));
  }

  @ParameterizedTest
  @ValueSource(longs = {7, 70}) // In 70, people resume while the coordinator is halted.
  @Tag("slow")
  void drawnLivesPause(long seed) {
    assertStopsAndResumes(Life.run(seed, lines::add));
  }

  private Outcome live(Event... events) {
    var plan = new Plan(new Threshold(2, 3), 6, true, false, List.of(events));
    return Life.run(1, plan, Founding.Types.RSA, lines::add, cast -> {});
  }

  private void assertStopsAndResumes(Outcome outcome) {
    assertThat(outcome.broken()).isEmpty();
    assertThat(lines)
        .anyMatch(line -> line.endsWith("is stopped"))
        .anyMatch(line -> line.contains("request:paused"))
        .anyMatch(line -> line.endsWith("resumes: stored"));
  }
}
