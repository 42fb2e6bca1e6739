package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UpgradeTest extends PeopleRingFixture {
  @Test
  void onlyTheMoveToVersion5MayChangeNothingElse() {
    assertThatThrownBy(() -> ring.next(signed(ring.configuration(), Map.of())))
        .hasMessageContaining("it changes nothing");

    people.upgrade(ring);

    assertThat(ring.formatVersion()).isEqualTo(5);
    assertThatThrownBy(() -> people.upgrade(ring)).hasMessageContaining("it changes nothing");
  }

  @Test
  void anUpgradedRingRefreshesWithContinuityKeys() {
    handOver();
    people.upgrade(ring);
    take(change().refresh(TestRing.MAIN));
    new TestResharing(MADE).commit(ring, TestRing.MAIN);

    assertThat(KeyEpochs.continuityKey(ring, TestRing.MAIN, "device-1")).isPresent();
  }
}
