package io.countersign.assessment.internal.facts;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TooOldNodesTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final Map<String, String> BUILDS =
      Map.of(
          TestRing.COORDINATOR,
          "a".repeat(64),
          "device-1",
          "aaaaaaaa",
          "device-2",
          "bbbbbbbb",
          "device-3",
          "");

  private final Ring ring = MADE.freshRing();

  private static Software.Build build(String digit, String version) {
    return new Software.Build(digit.repeat(64), version, "0".repeat(64), 1);
  }

  @Test
  void aNodeThatAnnouncesAVersionBefore6IsTooOld() {
    assertThat(TooOldNodes.of(ring, Map.of("device-1", 5, "device-2", 6), BUILDS, List.of()))
        .containsExactly("device-1");
  }

  @Test
  void soIsANodeWithTheBuildOfACoordinatorThatIsTooOld() {
    assertThat(TooOldNodes.of(ring, Map.of(), BUILDS, List.of(TestRing.COORDINATOR)))
        .containsExactlyInAnyOrder(TestRing.COORDINATOR, "device-1");
    assertThat(
            TooOldNodes.of(
                ring, Map.of(), Map.of("device-1", "aaaaaaaa"), List.of(TestRing.COORDINATOR)))
        .as("if the coordinator's build is unknown")
        .containsExactly(TestRing.COORDINATOR);
  }

  @Test
  void soIsANodeWhoseBuildTheRecordNamesWithAnEarlierVersion() {
    Software named =
        Software.of(build("a", "0.8.0-SNAPSHOT"), List.of(build("b", "0.7.0-SNAPSHOT")));
    new TestPeople(MADE).take(ring, RingChange.of(ring).policy(policy -> policy.with(named)));

    assertThat(TooOldNodes.of(ring, Map.of("device-2", 6), BUILDS, List.of()))
        .containsExactly("device-2");
  }
}
