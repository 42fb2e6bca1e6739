package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.simulate.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates protected rings in which the cures of several findings meet. */
@Tag("slow")
class TroubledLifeIT {
  @ParameterizedTest
  @ValueSource(longs = {10, 11, 33})
  void thePlanHealsTheRing(long seed) {
    List<String> lines = new ArrayList<>();
    Outcome outcome = Life.run(seed, lines::add);
    assertThat(outcome.broken()).isEmpty();
    assertThat(lines).anyMatch(line -> line.contains(" cures "));
  }
}
