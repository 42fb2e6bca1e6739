package io.countersign.deploy.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A whole ring under many seeds (issue 7, item 1). {@code -Dcountersign.seed}, {@code
 * -Dcountersign.seeds} and {@code -Dcountersign.seconds} choose others; a seed that breaks prints
 * the command that shows what happened.
 */
@Tag("simulation")
class SimulationTest {
  private static final long FROM = Long.getLong("countersign.seed", 1);
  private static final long SEEDS = Long.getLong("countersign.seeds", 400);
  private static final long SECONDS = Long.getLong("countersign.seconds", 50);

  /** A planted bug is searched for until it is found, or this many seeds found nothing. */
  private static final String PLANTED = "planted.bug";

  private static final long HUNTED_SEEDS = 1000;

  @Test
  void whatHasToHoldHoldsUnderEverySeed() throws InterruptedException {
    boolean hunts = System.getProperty(PLANTED) != null;
    Runs runs =
        Runs.of(
            FROM,
            hunts ? HUNTED_SEEDS : SEEDS,
            Runtime.getRuntime().availableProcessors(),
            hunts ? Duration.ofHours(1) : Duration.ofSeconds(SECONDS),
            1,
            done -> {});

    System.out.printf(
        "%d seeds from %d, %d documents signed%n", runs.seeds(), runs.from(), runs.signed());
    runs.broken().forEach(broken -> System.out.println(broken.shown()));
    assertThat(runs.broken()).isEmpty();
    assertThat(runs.signed()).isGreaterThanOrEqualTo(runs.seeds());
  }

  /**
   * Silent up to its limit, a device hears a beat and ends before its mark says so: it may erase.
   */
  @Test
  void aBeatThatWasLostWithItsProcessSavesNoDevice() {
    for (long seed : new long[] {1_798_158_255L, 1_798_159_313L, 1_798_160_064L, 1_798_160_825L}) {
      List<String> trace = new ArrayList<>();
      assertThat(Simulation.run(seed, trace::add).broken()).isEmpty();
      assertThat(trace).anyMatch(line -> line.contains("ends with ERASED"));
    }
  }

  @Test
  void theSameSeedIsTheSameRun() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();

    Outcome once = Simulation.run(FROM + 1, first::add);
    Outcome again = Simulation.run(FROM + 1, second::add);

    assertThat(second).isEqualTo(first).isNotEmpty();
    assertThat(again).isEqualTo(once);
  }
}
