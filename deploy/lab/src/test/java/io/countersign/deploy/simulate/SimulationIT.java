package io.countersign.deploy.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates a whole ring under a fixed list of seeds. A failing seed prints the command that shows
 * its trace; {@code countersign lab drill simulate} runs other seeds.
 */
class SimulationIT {
  private static final long SEEDS = 150;

  /** Set when a bug was planted: seeds are run until it is found, or this many found nothing. */
  private static final String PLANTED = "planted.bug";

  private static final long HUNTED_SEEDS = 1000;

  /** Parts of trace lines that show that the rarer faults, and the answers to them, occur. */
  private static final List<String> EVENTS =
      List.of(
          "ends with ERASED",
          "moves to another host",
          "has lost entries that the coordinator recorded",
          "ends with INTEGRITY",
          "has its rollback accepted",
          "signs again after 3 days",
          "has renewed its cards and certificates");

  @Test
  void theFirstSeedsBreakNoInvariant() {
    List<Outcome> outcomes =
        LongStream.rangeClosed(1, 5).mapToObj(seed -> Simulation.run(seed, line -> {})).toList();

    assertThat(outcomes.stream().filter(run -> run.broken().isPresent()).map(Outcome::shown))
        .isEmpty();
    assertThat(outcomes.stream().mapToLong(Outcome::signed).sum()).isPositive();
  }

  @Test
  @Tag("slow")
  void whatHasToHoldHoldsUnderEverySeed() throws InterruptedException {
    if (System.getProperty(PLANTED) != null) {
      hunt();
      return;
    }
    Set<String> seen = ConcurrentHashMap.newKeySet();

    List<Outcome> outcomes =
        LongStream.rangeClosed(1, SEEDS)
            .parallel()
            .mapToObj(seed ->
                Simulation.run(
                    seed, line -> EVENTS.stream().filter(line::contains).forEach(seen::add)))
            .toList();

    assertThat(outcomes.stream().filter(run -> run.broken().isPresent()).map(Outcome::shown))
        .isEmpty();
    assertThat(outcomes.stream().mapToLong(Outcome::signed).sum()).isGreaterThanOrEqualTo(SEEDS);
    assertThat(seen).containsExactlyInAnyOrderElementsOf(EVENTS);
  }

  private static void hunt() throws InterruptedException {
    int threads = Runtime.getRuntime().availableProcessors();
    Runs runs =
        Runs.of(
            seed -> Simulation.run(seed, null),
            1,
            HUNTED_SEEDS,
            threads,
            Duration.ofHours(1),
            1,
            done -> {});

    assertThat(runs.broken().stream().map(Outcome::shown)).isEmpty();
  }

  @Test
  void theSameSeedIsTheSameRun() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();

    Outcome once = Simulation.run(2, first::add);
    Outcome again = Simulation.run(2, second::add);

    assertThat(second).isEqualTo(first).isNotEmpty();
    assertThat(again).isEqualTo(once);
  }
}
