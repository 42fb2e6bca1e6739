package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.simulate.Outcome;
import io.countersign.deploy.simulate.Runs;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates a few lives. {@code lab drill simulate --lives} runs others. */
class LifeTest {
  private static final List<Long> SEEDS =
      List.of(
          18L, 28L, 50L, //
          96L, // Backups are listed before the commit of a resharing, and sealed after it.
          182L, // A role and its holder are the last cards of every lock.
          976L, // Devices whose locks are lost are asked to vote for another card.
          1569L, // A role and its holder would be the last cards of a lock.
          820043L); // One lock needs a role whose holder is revoked.

  /** Short lives without faults, each of which needs another cure. */
  private static final List<List<Event>> TROUBLES =
      List.of(
          List.of(Event.STRAND_LOCK),
          List.of(Event.STRAND_LOCK_AND_LOSE_DEVICE),
          List.of(Event.BACK_UP, Event.STRAND_LOCK_AND_LOSE_DEVICE),
          List.of(Event.ROLL_BACK_OVER_REFRESH),
          List.of(Event.LOSE_CUSTODIAN, Event.REPLACE_DEVICE));

  /** Planted bugs are sought in the basic lives of this many seeds. */
  private static final long HUNTED_SEEDS = 300;

  /** Patterns of trace lines that show that these lives do more than fail to change anything. */
  private static final List<String> EVENTS =
      List.of(
          "replaces the card of .* in record",
          "sets unlock = request .* in record",
          "revokes .* in record",
          "renews all cards in record",
          "is told: lose key main for good",
          "cures lock-lost: countersign device replace",
          "cures share-missing: countersign device replace",
          "cures key-lost: countersign key delete",
          "cures restore-unconfirmed",
          "cures backup-due: .* --custodians",
          "is restored from a copy",
          "main is .* in epoch [1-9]",
          "impostor +has a signature",
          "\\(record:lock\\)");

  @ParameterizedTest
  @CsvSource({"RSA,5"})
  void aLeaverAndADeadDiskEndNoRing(KeyType type, int version) {
    var events = List.of(Event.LOSE_CUSTODIAN, Event.REPLACE_DEVICE);
    var plan = new Plan(new Threshold(2, 3), version, false, false, events);

    assertThat(Life.run(1, plan, new Founding.Types(type, type), line -> {}, cast -> {}).broken())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"RSA,4", "ED25519,5"})
  @Tag("slow")
  void aLeaverAndADeadDiskEndNoOtherKindOfRing(KeyType type, int version) {
    aLeaverAndADeadDiskEndNoRing(type, version);
  }

  @Test
  @Tag("slow")
  void everyKeyOutlastsItsRingsLife() throws InterruptedException {
    Queue<String> lines = new ConcurrentLinkedQueue<>();
    assertThat(
            TROUBLES.parallelStream()
                .map(events -> new Plan(new Threshold(2, 3), 4, false, false, events))
                .flatMap(plan ->
                    Life.run(1, plan, Founding.Types.RSA, lines::add, cast -> {})
                        .broken()
                        .map(why -> plan.events() + ": " + why)
                        .stream()))
        .isEmpty();
    if (System.getProperty("planted.bug") != null) {
      int threads = Runtime.getRuntime().availableProcessors();
      Runs runs =
          Runs.of(
              seed -> Life.run(seed, Plan.basic(seed), KeyType.RSA, null),
              1,
              HUNTED_SEEDS,
              threads,
              Duration.ofHours(1),
              1,
              done -> {});
      assertThat(runs.broken().stream().map(Outcome::shown)).isEmpty();
      return;
    }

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

  @ParameterizedTest
  @ValueSource(longs = {18, 1569, 600170}) // In the last, the sealing of a listed backup fails.
  @Tag("slow")
  void aRingWithoutADealerOutlastsItsLife(long seed) {
    assertThat(Life.runWithoutDealer(seed, null).broken()).isEmpty();
  }

  @Test
  @Tag("slow")
  void theOperatorChoosesCustodiansWhereACureNamesNone() {
    List<String> lines = new ArrayList<>();

    assertThat(Life.run(910014, lines::add).broken()).isEmpty();
    assertThat(lines).anyMatch(line -> line.matches(".* cures .* --custodians NAMES .*"));
  }

  /** The plan has what draws keys of its own or has threads of its own outside the simulator. */
  @ParameterizedTest
  @CsvSource({"RSA,4", "ED25519,5"})
  @Tag("slow")
  void theSameSeedIsTheSameRun(KeyType type, int version) {
    var plan =
        new Plan(
            new Threshold(2, 3),
            version,
            false,
            true,
            List.of(Event.REVOKE_CERTIFICATE, Event.REFRESH, Event.LOCK));
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();

    Outcome once = Life.run(1, plan, new Founding.Types(type, type), first::add, cast -> {});
    Outcome again = Life.run(1, plan, new Founding.Types(type, type), second::add, cast -> {});

    assertThat(second).isEqualTo(first).anyMatch(line -> line.matches(".* in epoch [1-9].*"));
    assertThat(again).isEqualTo(once);
  }
}
