package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.Rings;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests open and journaled requests when their key's purposes change. */
class RevisedKeyTest {
  private final TestRing made = Rings.SMALL.copy();
  private final RequestBench bench = new RequestBench(made);

  @Test
  void aRequestThatWaitsForApprovalsIsSigned() {
    bench.submit("parallel");
    bench.agree(1);
    revise("document", "x509");

    bench.agree(2);

    assertThat(finish()).isEqualTo("signed");
    assertThat(bench.stored.attempts()).isEqualTo(1);
  }

  @Test
  void aRunningAttemptIsPlannedAgainAndNoDeviceIsExcluded() {
    begin();
    bench.answerAll();
    revise("document", "x509");

    bench.tick(Duration.ofMillis(1));

    assertThat(finish()).isEqualTo("signed");
    assertThat(bench.stored.attempts()).isEqualTo(2);
    assertThat(bench.stored.excluded()).isEmpty();
  }

  @Test
  void aRequestThatTheKeyNoLongerAllowsEndsWithTheReason() {
    begin();
    revise("x509");

    bench.tick(Duration.ofMillis(1));

    assertThat(bench.view().state()).isEqualTo("refused");
    assertThat(bench.view().reason()).contains("purposes of key main were changed", "is for x509");
  }

  @Test
  void aSignedRequestIsStillReadFromTheJournal() {
    begin();
    finish();
    revise("x509");

    RequestState replayed = RequestState.EMPTY;
    for (RequestEvent event : bench.journal) {
      replayed = replayed.apply(event, made.ring());
    }

    assertThat(replayed.signature()).isPresent().isEqualTo(bench.stored.signature());
  }

  private void begin() {
    bench.submit("parallel");
    bench.agree(1);
    bench.agree(2);
  }

  private String finish() {
    bench.answerAll();
    bench.answerAll();
    bench.compute();
    return bench.view().state();
  }

  private void revise(String... purposes) {
    TestPurposes.revise(made, made.ring(), true, purposes);
    bench.devices.forEachName(bench::up);
  }
}
