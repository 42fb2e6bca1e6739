package io.countersign.assessment.internal.facts;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.facts.DefaultLock.Cards;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultLockTest {
  private static final Cards STAFFED = new Cards("fra", 4, 2);

  @ParameterizedTest
  @CsvSource({
    "0, 2, false",
    "2, 2, false",
    "3, 2, true",
    "3, 3, false",
    "12, 2, true",
    "13, 2, false"
  })
  void everyDeviceNeedsASpareCardAndAtMostTwelve(int people, int quorum, boolean allowed) {
    assertThat(DefaultLock.allows(List.of(STAFFED, new Cards("ams", people, quorum))))
        .isEqualTo(allowed);
  }

  @Test
  void theObstacleNamesItsDevice() {
    assertThat(DefaultLock.obstacle(List.of(STAFFED, new Cards("ams", 2, 2))))
        .contains("ams has no spare card (2 for a quorum of 2)");
    assertThat(DefaultLock.obstacle(List.of(new Cards("par", 13, 2), STAFFED)))
        .contains("par has 13 approvers, and a lock takes at most 12");
  }
}
