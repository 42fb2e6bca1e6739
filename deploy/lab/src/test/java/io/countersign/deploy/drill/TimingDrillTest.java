package io.countersign.deploy.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimingDrillTest {
  @Test
  void aDifferenceCountsOnlyAboveTheControl() {
    assertThat(report(0, 0).isGood()).isTrue();
    assertThat(report(0, 500).isGood()).isFalse();
    assertThat(report(500, 500).isGood()).isTrue();
  }

  /** Evaluates synthetic rounds of 100,000 ± 1,000 ns with occasional outliers. */
  private static TimingDrill.Report report(int control, int leak) {
    Random random = new Random(1);
    List<double[]> rounds = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      double[] round = {0, control, leak, 0};
      for (int j = 0; j < round.length; j++) {
        round[j] += 100_000 + 1_000 * random.nextGaussian() + (i % 50 == j ? 1e6 : 0);
      }
      rounds.add(round);
    }
    return TimingDrill.report("test", 2048, rounds);
  }
}
