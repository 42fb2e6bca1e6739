package io.countersign.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.SealedEnvelope;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class BatchingTest {
  private static final long LATE = Batching.LONGEST.toNanos();

  private final Batching asking = new Batching(/* asks= */ true);
  private final Batching answering = new Batching(/* asks= */ false);

  static SealedEnvelope envelope(long sequence, int bytes) {
    return new SealedEnvelope(
        Octets.of(new byte[3]),
        Octets.of(new byte[64]),
        sequence,
        1,
        2,
        Octets.of(new byte[bytes]));
  }

  private void ask(int questions, long now) {
    for (int i = 0; i < questions; i++) {
      asking.keep(envelope(i, 1), now);
      assertThat(asking.remainingDelay(now)).contains(Duration.ZERO);
      assertThat(asking.take(now)).hasSize(1);
    }
  }

  @Test
  void withoutLoadNothingWaits() {
    for (int round = 0; round < 10; round++) {
      ask(Batching.BUSY - 1, 0);
      asking.arrived(Batching.BUSY - 1, 0);
    }
    answering.arrived(Batching.BUSY - 1, 0);
    answering.keep(envelope(1, 1), 0);
    assertThat(answering.remainingDelay(0)).contains(Duration.ZERO);
  }

  @Test
  void questionsWaitInOrderUntilAllBeforeAreAnswered() {
    ask(Batching.BUSY, 0);
    asking.keep(envelope(8, 1), 1);
    asking.keep(envelope(9, 1), 1);
    asking.arrived(Batching.BUSY - 1, 2);
    assertThat(asking.remainingDelay(2)).contains(Batching.LONGEST.minusNanos(1));

    asking.arrived(1, 3);

    assertThat(asking.remainingDelay(3)).contains(Duration.ZERO);
    assertThat(asking.take(3)).containsExactly(envelope(8, 1), envelope(9, 1));
    assertThat(asking.remainingDelay(3)).isEmpty();
  }

  @Test
  void answersLeaveWithTheLastOfThem() {
    answering.arrived(Batching.BUSY, 0);
    for (int i = 1; i <= Batching.BUSY; i++) {
      answering.keep(envelope(i, 1), 0);
      assertThat(answering.remainingDelay(0))
          .contains(i < Batching.BUSY ? Batching.LONGEST : Duration.ZERO);
    }
  }

  @Test
  void questionsThatWereLostAreForgotten() {
    ask(Batching.BUSY, 0);
    ask(Batching.BUSY - 1, Batching.BUSIEST.toNanos());
    ask(Batching.BUSY, Batching.BUSIEST.toNanos() + LATE);
  }

  @Test
  void fewerQuestionsMakeALineBusyOnlyJustAfterManyDid() {
    long later = Batching.BUSIEST.toNanos();
    ask(Batching.BUSY, 0);
    asking.arrived(Batching.BUSY, 0);
    ask(Batching.STILL_BUSY, later - 1);
    asking.keep(envelope(1, 1), later - 1);
    assertThat(asking.remainingDelay(later - 1)).contains(Batching.LONGEST);

    asking.arrived(Batching.STILL_BUSY, later);
    assertThat(asking.take(later)).hasSize(1);
    ask(Batching.BUSY - 1, later);
  }

  @Test
  void answersThatTakeLongStillLeaveTogether() {
    answering.arrived(Batching.BUSY, 0);
    answering.keep(envelope(1, 1), 0);
    assertThat(answering.remainingDelay(LATE)).contains(Duration.ZERO);
    assertThat(answering.take(LATE)).hasSize(1);

    answering.keep(envelope(2, 1), LATE + 1);

    assertThat(answering.remainingDelay(LATE + 1)).contains(Batching.LONGEST);
  }

  @Test
  void noFloodKeepsAnAnswerForLong() {
    answering.arrived(Parcel.MAX_ENVELOPES, 0);
    answering.keep(envelope(1, 1), 0);
    answering.arrived(Parcel.MAX_ENVELOPES, LATE - 1);
    answering.arrived(Parcel.MAX_ENVELOPES, LATE);

    assertThat(answering.remainingDelay(LATE)).contains(Duration.ZERO);
  }

  @Test
  void aParcelIsBoundedButTakesTheLongestEnvelopeAlone() {
    SealedEnvelope longest = envelope(1, SealedEnvelope.MAX_OCTETS);
    assertThat(asking.hasRoomFor(longest)).isTrue();
    asking.keep(longest, 0);
    assertThat(asking.hasRoomFor(envelope(2, 1))).isFalse();

    for (int i = 0; i < Parcel.MAX_ENVELOPES; i++) {
      assertThat(answering.hasRoomFor(envelope(i, 1))).isTrue();
      answering.keep(envelope(i, 1), 0);
    }
    assertThat(answering.hasRoomFor(envelope(0, 1))).isFalse();
  }
}
