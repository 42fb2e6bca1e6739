package io.countersign.service.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Seeded lives of a crypto service. {@code -Pfull -Dcountersign.service.lives=N} sets their number.
 */
class ServiceLivesIT {
  private static final int FIRST = Integer.getInteger("countersign.service.first-seed", 0);
  private static final int LIVES = Integer.getInteger("countersign.service.lives", 16);

  @Test
  void theFirstLivesLoseNothingUnnamed(@TempDir Path folder) throws Exception {
    assertThat(live(4, folder)).isNotEmpty();
  }

  @Test
  @Tag("slow")
  void everyOutputOpensUnlessItsLossWasNamed(@TempDir Path folder) throws Exception {
    assertThat(live(LIVES, folder))
        .contains(
            "store-away",
            "store-incomplete",
            "keys-unsaved",
            "label-retired",
            "retired-root-needed");
  }

  /** Runs and checks that many lives, and returns the causes of their findings. */
  private static Set<String> live(int lives, Path folder) throws Exception {
    Set<String> causes = new TreeSet<>();
    for (long seed = FIRST; seed < FIRST + lives; seed++) {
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
    return causes;
  }
}
