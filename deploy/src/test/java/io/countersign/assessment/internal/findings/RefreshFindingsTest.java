package io.countersign.assessment.internal.findings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The schedule of a ring whose admin key opens only for requests. */
class RefreshFindingsTest {
  @Test
  void remindsFromTheDueDateUntilARefreshIsOrdered() {
    TestRing made = TestRing.shared(2, 3);
    TestPeople people = new TestPeople(made);
    Ring ring = made.freshRing();
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    var quarterly =
        new Custody.Storage(
            RingRecord.SWA, Custody.Storage.REQUEST, Duration.ofDays(90).toSeconds());
    Runnable schedule =
        () -> people.take(ring, RingChange.of(ring).custody(all -> all.with(quarterly)));
    assertThatThrownBy(schedule::run).hasMessageContaining("ring upgrade");
    people.upgrade(ring, 6);
    schedule.run();
    Instant due = ring.added(ring.swa()).plus(Duration.ofDays(90));

    assertThat(RefreshFindings.of(ring, due.minusSeconds(1))).isEmpty();
    assertThat(RefreshFindings.of(ring, due).orElseThrow().cure().get(0).command())
        .containsExactly("key", "refresh", "--all", "--card", "CARD");
    assertThat(ReshareOrder.pending(ring, due)).isEmpty();

    people.take(ring, RingChange.of(ring).refresh(RingRecord.SWA));
    assertThat(RefreshFindings.of(ring, due)).isEmpty();
  }
}
