package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that the steps to be measured do the work of a real device. */
class ShareStepsTest {
  @Test
  void theRandomModulusIsOneModuloFourAndHasNoSmallFactor() {
    BigInteger factorial = Interpolation.delta(1000);
    for (int seed = 0; seed < 3; seed++) {
      try (ShareSteps steps =
          new ShareSteps(512, PlainArithmetic.constant(), new SeededRandom(seed))) {
        assertThat(steps.modulus().bitLength()).isEqualTo(512);
        assertThat(steps.modulus().intValue() & 3).isEqualTo(1);
        assertThat(steps.modulus().gcd(factorial)).isEqualTo(1);
      }
    }
  }

  @Test
  void blindsTheBaseOnlyIfTheEngineIsNotConstantTime() {
    assertThat(basesOfTwoPartials(PlainArithmetic.constant())).hasSize(1);
    assertThat(basesOfTwoPartials(PlainArithmetic.leaking())).hasSize(2);
  }

  private static Set<BigInteger> basesOfTwoPartials(PlainArithmetic engine) {
    try (ShareSteps steps = new ShareSteps(512, engine, new SeededRandom(1))) {
      engine.basesRaised.clear();
      steps.partial();
      steps.partial();
      return Set.copyOf(engine.basesRaised);
    }
  }
}
