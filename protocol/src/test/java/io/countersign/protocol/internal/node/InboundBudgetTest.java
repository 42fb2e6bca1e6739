package io.countersign.protocol.internal.node;

import static io.countersign.protocol.internal.node.InboundBudget.Admission.ADMITTED;
import static io.countersign.protocol.internal.node.InboundBudget.Admission.FIRST_DROP;
import static io.countersign.protocol.internal.node.InboundBudget.Admission.FURTHER_DROP;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.SealedEnvelope;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InboundBudgetTest {
  private static final SealedEnvelope LARGE = envelope(100_000);
  private static final SealedEnvelope EMPTY = envelope(0);

  @Test
  void dropsAndCountsWhatExceedsTheBudgetUntilBytesAreReleased() {
    InboundBudget budget = new InboundBudget(3 * InboundBudget.cost(LARGE));

    assertThat(admitted(budget, LARGE, 10)).isEqualTo(3);
    assertThat(budget.takeDropped()).isEqualTo(7);
    assertThat(budget.takeDropped()).isZero();
    budget.release(LARGE);
    assertThat(admitted(budget, LARGE, 10)).isEqualTo(1);
  }

  @Test
  void boundsEmptyEnvelopesToo() {
    assertThat(admitted(new InboundBudget(10_240), EMPTY, 100)).isBetween(1L, 10L);
    assertThat(admitted(new InboundBudget(10_240, 5), EMPTY, 100)).isEqualTo(5);
  }

  @Test
  void reportsAnOverloadOnceUntilTheBacklogHasDrained() {
    InboundBudget budget = new InboundBudget(2L * LARGE.length(), 100);
    assertThat(admitted(budget, LARGE, 2)).isEqualTo(2);

    assertThat(budget.offer(LARGE)).isEqualTo(FIRST_DROP);
    budget.release(LARGE);
    assertThat(budget.offer(LARGE)).isEqualTo(ADMITTED);
    assertThat(budget.offer(LARGE)).isEqualTo(FURTHER_DROP);
    budget.release(LARGE);
    budget.release(LARGE);
    assertThat(budget.offer(envelope(300_000))).isEqualTo(FIRST_DROP);
  }

  private static long admitted(InboundBudget budget, SealedEnvelope envelope, int offers) {
    return IntStream.range(0, offers).filter(i -> budget.admit(envelope)).count();
  }

  private static SealedEnvelope envelope(int bytes) {
    return new SealedEnvelope(Octets.EMPTY, Octets.EMPTY, 1, 1, 2, Octets.of(new byte[bytes]));
  }
}
