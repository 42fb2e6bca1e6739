package io.countersign.deploy.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.countersign.coordinator.Scheduling;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.protocol.testing.TestRing;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that settings with unknown names are reported with a remedy. */
class SchedulingNamesTest {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);

  @Test
  void namesKeysAndDevicesThatTheRingDoesNotHave() {
    ProblemList problems = new ProblemList();

    SchedulingNames.check(
        new Scheduling(
            Map.of("main", 1, "mian", 2),
            Map.of("swap", Duration.ofSeconds(1)),
            Set.of("device-1", "device-9", "agents-1")),
        RING.ring(),
        problems);

    ConfigException found =
        catchThrowableOfType(
            ConfigException.class, () -> ConfigException.throwIfAny("It cannot start", problems));
    assertThat(found.problems())
        .satisfiesExactly(
            one -> assertThat(one).startsWith("coordinator.keys.mian: ").contains("[main, "),
            one -> assertThat(one).startsWith("coordinator.keys.swap: "),
            one -> assertThat(one).startsWith("coordinator.near has agents-1: "),
            one ->
                assertThat(one).startsWith("coordinator.near has device-9: ").contains("correct"));
  }

  @Test
  void takesThoseThatItHas() {
    ProblemList problems = new ProblemList();

    SchedulingNames.check(
        new Scheduling(Map.of("main", 1), Map.of(), Set.of("device-3")), RING.ring(), problems);

    assertThatCode(() -> ConfigException.throwIfAny("It cannot start", problems))
        .doesNotThrowAnyException();
  }
}
