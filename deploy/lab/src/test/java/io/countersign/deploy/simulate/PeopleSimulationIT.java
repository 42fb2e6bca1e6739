package io.countersign.deploy.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates rings of people under fixed seeds. {@code lab drill simulate --people} runs others. */
class PeopleSimulationIT {
  private static final long SEEDS = 10;
  private static final long HUNTED_SEEDS = 1000;

  /** Patterns of trace lines that show that each kind of event, and the answer to it, occurs. */
  private static final List<String> EVENTS =
      List.of(
          "approves .*: taken",
          "withdraws from .*: taken",
          "refuses .*: taken",
          "replays an approval .*: approval:",
          " is expired",
          " is refused",
          " is signed",
          "adds .* in record",
          "removes .* in record",
          "replaces the card .* in record",
          "sets the quorum .* in record",
          "coordinator +Veto to",
          "has logged a veto",
          "releases a signature$",
          "releases a signature of a chained key",
          "PartiallySigned to impostor",
          "\\(request:vetoed\\) to impostor",
          "\\(quorum\\) to impostor",
          "\\(quorum:changed\\) to impostor",
          "\\(approval:card\\) to impostor");

  @Test
  void theFirstSeedsBreakNoInvariant() {
    List<Outcome> outcomes =
        LongStream.rangeClosed(1, 2)
            .mapToObj(seed -> PeopleSimulation.run(seed, line -> {}))
            .toList();

    assertThat(
            outcomes.stream()
                .filter(run -> run.broken().isPresent())
                .map(run -> run.shown() + " --people"))
        .isEmpty();
    assertThat(outcomes.stream().mapToLong(Outcome::signed).sum()).isPositive();
  }

  @Test
  @Tag("slow")
  void noSignatureRestsOnAnInvalidQuorum() throws InterruptedException {
    if (System.getProperty("planted.bug") != null) {
      int threads = Runtime.getRuntime().availableProcessors();
      Runs runs =
          Runs.of(
              seed -> PeopleSimulation.run(seed, null),
              1,
              HUNTED_SEEDS,
              threads,
              Duration.ofHours(1),
              1,
              done -> {});
      assertThat(runs.broken().stream().map(Outcome::shown)).isEmpty();
      return;
    }
    Queue<String> lines = new ConcurrentLinkedQueue<>();

    List<Outcome> outcomes =
        LongStream.rangeClosed(1, SEEDS)
            .parallel()
            .mapToObj(seed -> PeopleSimulation.run(seed, lines::add))
            .toList();

    assertThat(
            outcomes.stream()
                .filter(run -> run.broken().isPresent())
                .map(run -> run.shown() + " --people"))
        .isEmpty();
    assertThat(outcomes.stream().mapToLong(Outcome::signed).sum())
        .isGreaterThanOrEqualTo(2 * SEEDS);
    assertThat(
            EVENTS.stream()
                .filter(event -> lines.stream().noneMatch(Pattern.compile(event).asPredicate())))
        .as("events that no history reached")
        .isEmpty();
  }

  @Test
  @Tag("slow")
  void theSameSeedIsTheSameRun() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();

    Outcome once = PeopleSimulation.run(2, first::add);
    Outcome again = PeopleSimulation.run(2, second::add);

    assertThat(second).isEqualTo(first).isNotEmpty();
    assertThat(again).isEqualTo(once);
  }
}
