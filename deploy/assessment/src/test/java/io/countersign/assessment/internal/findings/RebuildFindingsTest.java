package io.countersign.assessment.internal.findings;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.BuildDifference;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class RebuildFindingsTest {
  private static final long DAY = 86_400;
  private static final Instant NOW = Instant.ofEpochSecond(100 * DAY);

  private static BuildDifference ended(String key, long day) {
    return new BuildDifference("ab".repeat(32), key, List.of("amber"), "signed", day * DAY);
  }

  @Test
  void eachKeyHasItsMostUrgentDifferenceForAWeek() {
    List<BuildDifference> all =
        List.of(ended("a", 98), ended("a", 0), ended("b", 100), ended("c", 99), ended("d", 93));
    assertThat(RebuildFindings.of(all, NOW))
        .map(one -> one.subject() + " " + one.state().name())
        .containsExactly("key a NEEDS_STEP", "key b NEEDS_STEP", "key c ADVICE");
  }
}
