package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how many satellites it must take to have a device's shares erased. */
class EraseRulesTest {
  @Test
  void twoOrMoreThatAreAMajorityMayErase() {
    accepted(guard(2, 2, true));
    accepted(guard(2, 3, true));
    accepted(guard(3, 5, true));
  }

  @Test
  void neitherOneSatelliteNorHalfOfThemMayErase() {
    refused("1 of 1", guard(1, 1, true));
    refused("2 of 4", guard(2, 4, true));
    refused("2 of 5", guard(2, 5, true));
  }

  @Test
  void aGuardThatDoesNotEraseNeedsNoMajority() {
    accepted(guard(1, 3, false));
  }

  private static void accepted(GuardPolicy guard) {
    assertThatCode(() -> GuardRules.requireEraseMajority(List.of(guard)))
        .doesNotThrowAnyException();
  }

  private static void refused(String count, GuardPolicy guard) {
    assertThatThrownBy(() -> GuardRules.requireEraseMajority(List.of(guard)))
        .hasMessageStartingWith("ring-record:change")
        .hasMessageContaining(count + " satellites could have the shares of device-1 destroyed");
  }

  private static GuardPolicy guard(int need, int satellites, boolean erases) {
    List<String> names =
        IntStream.rangeClosed(1, satellites).mapToObj(i -> "satellite-" + i).toList();
    Duration within = Duration.ofSeconds(30);
    return GuardPolicy.of(
            "device-1", new HeartbeatPolicy(1, List.of("beat"), within, HeartbeatPolicy.NEVER))
        .asking(new SatellitePolicy(need, names, within, Duration.ofSeconds(5), erases));
  }
}
