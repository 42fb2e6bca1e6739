package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.simulate.Outcome;
import io.countersign.deploy.simulate.Runs;
import io.countersign.protocol.evidence.internal.KeyType;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Simulates a few lives. {@code lab drill simulate --lives} runs others. */
class LifeTest {
  private static final List<Long> SEEDS =
      List.of(
          11L, 18L, 28L, 50L, //
          344L, // The cards expire while the admin key is locked for arming.
          976L, // Devices whose locks are lost are asked to vote for another card.
          1318L, // One lock is lost, and the others are to be opened.
          1569L, // A role and its holder would be the last cards of a lock.
          1857L, // The cards expire while an automatic record is half signed.
          1897L, // A rollback brings back a lock that the record has dropped.
          4043L, // Two lost locks would receive new shares, and are needed to sign the commit.
          4361L); // Shares that are held open for one order must be unlocked for the next.

  private static final long HUNTED_SEEDS = 300;

  /** Patterns of trace lines that show that these lives do more than fail to change anything. */
  private static final List<String> EVENTS =
      List.of(
          "replaces the card of .* in record",
          "sets unlock = request .* in record",
          "revokes .* in record",
          "renews all cards in record",
          "replaces, as advised, .* in record",
          "revokes, as advised, .* in record",
          "is restored from a copy",
          "main is .* in epoch [1-9]",
          "impostor +has a signature",
          "\\(record:lock\\)");

  @Test
  void everyKeyOutlastsItsRingsLife() throws InterruptedException {
    if (System.getProperty("planted.bug") != null) {
      int threads = Runtime.getRuntime().availableProcessors();
      Runs runs =
          Runs.of(
              seed -> Life.run(seed, null),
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
        SEEDS.parallelStream().map(seed -> Life.run(seed, lines::add)).toList();

    assertThat(
            outcomes.stream()
                .filter(run -> run.broken().isPresent())
                .map(run -> run.shown() + " --lives"))
        .isEmpty();
    assertThat(
            EVENTS.stream()
                .filter(event -> lines.stream().noneMatch(Pattern.compile(event).asPredicate())))
        .as("events that no life reached")
        .isEmpty();
  }

  /** The plan has what draws keys of its own or has threads of its own outside the simulator. */
  @Test
  void theSameSeedIsTheSameRun() {
    var plan =
        new Life.Plan(
            new Threshold(2, 3),
            4,
            false,
            true,
            List.of(Life.Event.REVOKE_CERTIFICATE, Life.Event.REFRESH, Life.Event.LOCK));
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();

    Outcome once = Life.run(1, plan, KeyType.RSA, first::add, cast -> {});
    Outcome again = Life.run(1, plan, KeyType.RSA, second::add, cast -> {});

    assertThat(second).isEqualTo(first).anyMatch(line -> line.matches(".* in epoch [1-9].*"));
    assertThat(again).isEqualTo(once);
  }
}
