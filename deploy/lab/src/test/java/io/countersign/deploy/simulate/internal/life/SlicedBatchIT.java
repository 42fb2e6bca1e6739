package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.simulate.Outcome;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Simulates batches in slices, while nodes die and a second program asks for entries alone. */
class SlicedBatchIT {
  private static final List<Event> BATCHES = Collections.nCopies(4, Event.BATCH);

  private final List<String> lines = new ArrayList<>();

  @Test
  void eachEntryGetsOneSignatureDespiteRivalsAndRestarts() {
    // In 9 and 10, the coordinator dies after a slice has ended and before its batch has stored
    // that.
    for (long seed : List.of(9L, 10L, 1L)) {
      assertThat(run(seed, KeyType.ED25519, BATCHES).broken()).as("seed " + seed).isEmpty();
    }

    assertThat(lines)
        .anyMatch(line -> line.matches(".*entries 1 to 2 .* is signed"))
        .anyMatch(line -> line.matches(".*entries 2 to 3 .* is signed"))
        .anyMatch(line -> line.matches(".*entries .* is not taken: mandate:slot-used"))
        .anyMatch(line -> line.endsWith("Refused (request:digest) to impostor"));
  }

  @ParameterizedTest
  @EnumSource(KeyType.class)
  void aLockedKeySignsSlicesAlikeInEachRunOfASeed(KeyType type) {
    var events = List.of(Event.LOCK, Event.BATCH, Event.BATCH, Event.BATCH);

    Outcome outcome = run(3, type, events);

    assertThat(outcome.broken()).isEmpty();
    assertThat(lines)
        .anyMatch(line -> line.contains("sets unlock = request for main"))
        .anyMatch(line -> line.matches(".*entries .* is signed"));
    assertThat(run(3, type, events)).isEqualTo(outcome);
  }

  private Outcome run(long seed, KeyType type, List<Event> events) {
    var plan = new Plan(new Threshold(2, 3), Versions.RECORDS, false, true, events);
    return Life.run(seed, plan, new Founding.Types(KeyType.ED25519, type), lines::add, cast -> {});
  }
}
