package io.countersign.service.internal.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class DiskQuotasTest {
  private static final long TOTAL = 40_000_000;
  private final DiskQuotas quotas = new DiskQuotas();
  private long free = TOTAL;

  private void flood(String caller) {
    while (free > 0 && !quotas.isExceededBy(caller)) {
      quotas.charge(caller, Map.of("type", "\0".repeat(200)));
      free -= 1700;
      quotas.measured(free, TOTAL);
    }
  }

  @Test
  void eachCallerLeavesHalfOfTheLastQuarterUntilSpaceIsFreed() {
    flood("one");
    assertThat(free).isBetween(5_000_000L, 5_100_000L);
    flood("two");
    assertThat(free).isBetween(2_500_000L, 2_600_000L);

    quotas.measured(TOTAL / 4, TOTAL);
    quotas.measured(free, TOTAL);
    assertThat(quotas.isExceededBy("one")).isFalse();
  }
}
