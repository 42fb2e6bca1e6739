package io.countersign.service.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Seeded lives of a crypto service. {@code -Dcountersign.service.lives=N} sets their number. */
class ServiceLivesTest {
  private static final int FIRST = Integer.getInteger("countersign.service.first-seed", 0);
  private static final int LIVES = Integer.getInteger("countersign.service.lives", 16);

  @Test
  void everyOutputOpensUnlessItsLossWasNamed(@TempDir Path folder) throws Exception {
    Set<String> causes = new TreeSet<>();
    for (long seed = FIRST; seed < FIRST + LIVES; seed++) {
      Path home = Files.createDirectory(folder.resolve("life-" + seed));
      try (SimulatedService service = new SimulatedService(home)) {
        ServiceLife life = new ServiceLife(service, seed);
        try {
          life.live();
        } catch (AssertionError | RuntimeException e) {
          throw new AssertionError(
              "seed %d: %s%nafter %s".formatted(seed, e, String.join("; ", life.story)), e);
        }
        causes.addAll(life.causes);
      }
    }
    assertThat(causes)
        .contains(
            "store-away",
            "store-incomplete",
            "keys-unsaved",
            "label-retired",
            "retired-root-needed");
  }
}
