package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.ChangeSamples;
import io.countersign.coordinator.ChangeSamples.Asked;
import io.countersign.coordinator.Rings;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.testing.TestRing;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how long local changes wait. Each request has a bench, and all share one order. */
class RecordOrderTest {
  private static final Duration WEEK = Duration.ofDays(7);

  private final TestRing made = Rings.SMALL.copy();
  private final Ring ring = made.ring();
  private final ChangeSamples samples = new ChangeSamples(made);
  private RecordOrder order = RecordOrder.NONE;
  private Instant now = Instant.now();

  @Test
  void aLocalChangeLeavesAMinuteToRequestAnOrdinaryOne() {
    signLocalChange();
    RequestBench next = local("second");

    assertThat(isHeldAfter(next, Duration.ofSeconds(59))).isTrue();
    assertThat(missing(next)).startsWith("it follows another local change");
    assertThat(next.last.wake().orElseThrow())
        .isBeforeOrEqualTo(now.plus(RequestBench.LIMITS.probeInterval()));
    assertThat(isHeldAfter(next, Duration.ofSeconds(1))).isFalse();
  }

  @Test
  void unapprovedRequestsHoldOneBackForAnHourAfterTheLastAndNoLonger() {
    signLocalChange();
    RequestBench next = local("second");
    submit(samples.revocation(now, WEEK));

    assertThat(isHeldAfter(next, Duration.ofMinutes(59))).isTrue();
    submit(samples.revocation(now, WEEK));
    assertThat(isHeldAfter(next, Duration.ofMinutes(1))).isFalse();
  }

  @Test
  void onePersonHoldsLocalChangesBackForAWeekAndNoLonger() {
    Asked revocation = samples.revocation(now, WEEK);
    submit(revocation, "ada");
    now = now.plus(Duration.ofDays(6));
    submit(samples.again(revocation, now, WEEK), "ada");
    RequestBench local = local("first");

    assertThat(isHeldAfter(local, Duration.ofHours(23))).isTrue();
    assertThat(isHeldAfter(local, Duration.ofHours(1))).isFalse();
  }

  @Test
  void nothingLocalIsSignedBeforeTheJournalIsRead() {
    order = RecordOrder.UNREAD;
    RequestBench local = local("first");
    assertThat(local.attempts()).isZero();

    order = order.asRead();
    assertThat(isHeldAfter(local, Duration.ZERO)).isFalse();
  }

  @Test
  void devicesAreNotAskedForOneThatCouldEndHalfway() {
    RequestBench local = submit(samples.local("first", now, Duration.ofMinutes(4)), "mal", "max");

    assertThat(local.attempts()).isZero();
    assertThat(missing(local)).contains("must stay valid for 5 more minutes");
  }

  @Test
  void aRecordThatDevicesMayHaveVotedForCanBeFinished() {
    Asked first = samples.local("first", now, WEEK);
    assertThat(submit(first, "mal", "max").attempts()).isOne();
    submit(samples.revocation(now, WEEK), "ada");

    assertThat(local("second").attempts()).isZero();
    assertThat(submit(samples.again(first, now, Duration.ofDays(1)), "mal", "max").attempts())
        .isOne();
  }

  private String missing(RequestBench bench) {
    return new RequestViews(ring)
        .of(bench.stored, bench.progress, bench.last.quorumView())
        .missing();
  }

  private void signLocalChange() {
    RequestBench bench = local("first");
    bench.answerAll();
    bench.answerAll();
    bench.compute();
    order = order.with(bench.stored, bench.last.quorumView());
    String record = bench.stored.ringRecord(bench.stored.signature().orElseThrow()).orElseThrow();
    ring.take(ring.next(record));
  }

  private RequestBench local(String member) {
    return submit(samples.local(member, now, WEEK), "mal", "max");
  }

  private RequestBench submit(Asked asked, String... approvers) {
    RequestBench bench = new RequestBench(made);
    feed(
        bench,
        new RequestInput.Submitted(asked.signed(), Optional.of(asked.document()), List.of()));
    for (String name : approvers) {
      Decisions.Outcome outcome =
          new Decisions(ring, bench.stored, bench.last.quorumView(), now)
              .of(asked.signed().id(), name, Approval.TYPE, samples.approval(name, asked));
      assertThat(outcome.refused()).isEmpty();
      feed(bench, new RequestInput.Decided(outcome.events()));
    }
    return bench;
  }

  private boolean isHeldAfter(RequestBench bench, Duration later) {
    now = now.plus(later);
    feed(bench, new RequestInput.Tick());
    return bench.attempts() == 0;
  }

  private void feed(RequestBench bench, RequestInput input) {
    bench.now = now;
    bench.order = order;
    bench.feed(input);
    order = order.with(bench.stored, bench.last.quorumView());
  }
}
