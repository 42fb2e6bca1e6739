package io.countersign.deploy.simulate.internal.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.runtime.Timeline;
import io.countersign.deploy.simulate.internal.runtime.Trace;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests the simulator's heartbeat check (I5), with a policy that needs two of three sources and
 * erases after sixteen seconds of silence.
 */
class HeartbeatCheckerTest {
  private static final String DEVICE = "amber";

  private final Timeline timeline = new Timeline(new Random(1));
  private final Trace trace = new Trace(timeline, null);
  private final HeartbeatChecker checker = new HeartbeatChecker(trace, timeline, FixtureRing.get());

  private void pass(int seconds, boolean guardRuns) {
    for (int second = 0; second < seconds; second++) {
      timeline.step(timeline.now().plusSeconds(1));
      checker.look(DEVICE, guardRuns);
    }
  }

  private void beats(int... sources) {
    for (int source : sources) {
      checker.beats(DEVICE, "pulse-" + source, timeline.now());
    }
  }

  private Optional<String> erasing() {
    checker.destroys(DEVICE);
    return trace.broken();
  }

  @Test
  void beatsThatComeTooLateSaveNoDevice() {
    pass(17, true);
    beats(1, 2, 3);

    assertThat(erasing()).isEmpty();
  }

  @Test
  void aDeviceThatHearsItsSourcesMustNotErase() {
    for (int i = 0; i < 10; i++) {
      pass(2, true);
      beats(1, 2);
    }

    assertThat(erasing()).isPresent();
  }

  @Test
  void timeWithoutARunningGuardMustNotErase() {
    pass(2, true);
    pass(100, false);
    pass(1, true);

    assertThat(erasing()).get().asString().contains("is erased after running");
  }

  @Test
  void timeWithoutARunningGuardStillDisarms() {
    beats(1, 2);
    pass(100, false);
    assertThat(trace.broken()).isEmpty();
    checker.acts(DEVICE);

    assertThat(trace.broken()).get().asString().contains("acts after");
  }

  @Test
  void aRestartMustNotResetTheClock() {
    checker.begins(DEVICE, Duration.ofSeconds(12));
    pass(8, true);
    assertThat(trace.broken()).isEmpty();
    pass(1, true);

    assertThat(trace.broken()).get().asString().contains("has its shares");
  }

  @Test
  void beatsThatAnEarlierProcessHeardArmNothing() {
    beats(1, 2);
    checker.begins(DEVICE);
    beats(3);
    checker.arms(DEVICE);

    assertThat(trace.broken()).get().asString().contains("opens its shares");
  }
}
