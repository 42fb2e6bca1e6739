package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Simulates a requester who waits while people approve a batch and unlock its key. */
class LockedBatchIT {
  @ParameterizedTest
  @CsvSource({"1,false", "6,false", "3,true"})
  void everyEntryIsSignedWheneverItWasAdmitted(long seed, boolean faulty) {
    var events = List.of(Event.LOCK, Event.BATCH, Event.BATCH, Event.BATCH);
    var plan = new Plan(new Threshold(2, 3), Versions.RECORDS, false, faulty, events);
    List<String> lines = new ArrayList<>();

    assertThat(Life.run(seed, plan, Founding.Types.RSA, lines::add, cast -> {}).broken()).isEmpty();
    assertThat(lines).anyMatch(line -> line.contains("sets unlock = request for main"));
  }
}
