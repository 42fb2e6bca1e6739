package io.countersign.deploy.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.Test;

class BareExponentiationTest {
  /** Three runs finish in 24 ms: two at 6 ms and one at 12 ms. */
  @Test
  void theMeanIsWhatTheWorkCost() {
    assertThat(BareExponentiation.mean(List.of(6L, 12L))).isCloseTo(24.0 / 3, within(1e-9));
  }
}
