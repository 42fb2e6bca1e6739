package io.countersign.device.ceremony;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.ceremony.Kind;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Role;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that all parties end with the same ring despite crashes and network faults. */
class RestartIT {
  @TempDir Path folder;

  @Test
  @Tag("slow")
  void finishesThoughEverybodyDiesAfterEachOfHisDurableSteps() {
    Simulation run = new Simulation(Fixture.everyRole(), folder, 2);
    // A service takes no part in a ceremony: a later record adds it.
    assertThat(run.plan.seats().stream().map(Plan.Seat::kind))
        .containsAll(EnumSet.complementOf(EnumSet.of(Role.SERVICE)));
    Map<String, Set<Integer>> deaths = new TreeMap<>();
    run.dies = (party, step) -> deaths.computeIfAbsent(party, any -> new TreeSet<>()).add(step);

    run.run();

    assertFinished(run);
    // Keys exist beforehand. The steps: hello, agreed, installation, confirmation.
    for (String party : List.of("hub", "agents", "clerk", "amber-server", "pulse", "moon")) {
      assertThat(deaths.get(party)).as(party).containsExactly(1, 2, 3, 4);
    }
    // Devices add: seed, shares, holds, forget, two rounds, two tasks. The lead adds: dealt,
    // erased.
    assertThat(deaths.get("birch")).contains(5, 6, 7, 8, 9, 10, 11, 12);
    assertThat(deaths.get("amber")).contains(5, 6, 7, 8, 9, 10, 11, 12);
    // One for each message that it records.
    assertThat(deaths.get("table")).hasSize(run.lines.size());
  }

  /**
   * If the relay crashes at any point and is then aborted, all parties install the ring or none.
   */
  @ParameterizedTest
  @EnumSource(
      value = Kind.class,
      names = {"HOLDS", "INSTALLED"})
  void anAbortLeavesNothingOrTheWholeRing(Kind last) {
    Simulation run =
        new Simulation(
            switch (last) {
              case CONTRIBUTED -> Fixture.withEd25519();
              case COMMITTED -> Fixture.withoutDealer();
              default -> Fixture.plan();
            },
            folder,
            4);
    AtomicBoolean dead = new AtomicBoolean();
    run.dies =
        (party, step) -> {
          boolean now = party.equals(Plan.TABLE) && run.recorded() == last && !dead.getAndSet(true);
          if (now) {
            run.soon(() -> run.abort("rain"));
          }
          return now;
        };

    run.run();

    assertThat(dead).isTrue();
    if (last == Kind.INSTALLED || last == Kind.FINISHED) {
      assertFinished(run);
      return;
    }
    assertThat(run.stopped().orElseThrow().check()).isEqualTo("ceremony:aborted");
    assertThat(run.seats.values())
        .allSatisfy(seat -> {
          assertThat(seat.stopped()).isEqualTo(run.stopped());
          assertThat(seat.installed()).isEmpty();
          assertThat(seat.places().secrets()).doesNotExist();
        });
  }

  @ParameterizedTest
  @EnumSource(
      value = Kind.class,
      mode = EnumSource.Mode.EXCLUDE,
      names = {"HOLDS", "INSTALLED", "OBJECTS", "ABORTED"})
  @Tag("slow")
  void anAbortAfterAnyOtherMessageLeavesNothingOrTheWholeRing(Kind last) {
    anAbortLeavesNothingOrTheWholeRing(last);
  }

  @ParameterizedTest
  @ValueSource(longs = {11})
  void finishesThoughMessagesAreLostAndRepeatedAndPartiesDie(long seed) {
    Simulation run = new Simulation(Fixture.plan(), folder, seed);
    Random fate = new Random(seed);
    run.trouble = 0.3;
    run.dies = (party, step) -> fate.nextInt(4) == 0;

    run.run();

    assertFinished(run);
  }

  @ParameterizedTest
  @ValueSource(longs = {12, 13})
  @Tag("slow")
  void finishesUnderFurtherSeeds(long seed) {
    finishesThoughMessagesAreLostAndRepeatedAndPartiesDie(seed);
  }

  private static void assertFinished(Simulation run) {
    assertThat(run.stopped()).isEmpty();
    assertThat(run.seats.values()).allSatisfy(seat -> assertThat(seat.stopped()).isEmpty());
    assertThat(run.finished()).as(run.waitingFor()).isTrue();
    assertThat(run.seats.values().stream().map(seat -> seat.installed().orElseThrow()).distinct())
        .hasSize(1);
  }
}
