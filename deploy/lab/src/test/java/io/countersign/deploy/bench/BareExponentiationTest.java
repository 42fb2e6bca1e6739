package io.countersign.deploy.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.Test;

class BareExponentiationTest {
  /** In 12 ms at 6 each and 12 ms at 12 each, three are done. */
  @Test
  void theMeanIsWhatTheWorkCost() {
    assertThat(BareExponentiation.mean(List.of(6L, 12L))).isCloseTo(24.0 / 3, within(1e-9));
  }
}
