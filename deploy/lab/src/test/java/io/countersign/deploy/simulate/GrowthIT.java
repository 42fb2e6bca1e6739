package io.countersign.deploy.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class GrowthIT {
  /** The benchmark throws unless the ring signs, and its records, log and evidence verify. */
  @Test
  void aSmallRingIsBuiltAndMeasured(@TempDir Path folder) throws IOException {
    assertThat(Growth.measure(new Growth.Size(20, 3, 9, 12), folder, true))
        .filteredOn(cost -> cost.unit().equals("ms"))
        .hasSize(17)
        .allMatch(cost -> cost.value() > 0);
    assertThat(folder.resolve("records/000011.jws")).exists();
  }
}
