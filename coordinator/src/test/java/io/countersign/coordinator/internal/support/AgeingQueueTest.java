package io.countersign.coordinator.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AgeingQueueTest {
  private static final String CALLS = "c".repeat(AgeingQueue.MOST_OVERTAKES);

  @Test
  void constantCallsStarveNoDeferredItem() {
    assertThat(served("12" + CALLS.repeat(3))).isEqualTo(CALLS + "1" + CALLS + "2" + CALLS);
  }

  @Test
  void aDeferredItemOvertakesNothing() {
    assertThat(served(CALLS + CALLS + "12c")).isEqualTo(CALLS + CALLS + "c12");
  }

  /** Returns the order of service. Digits are deferred. */
  private static String served(String arrivals) {
    AgeingQueue<Integer> queue = new AgeingQueue<>(one -> Character.isDigit(one));
    arrivals.chars().forEach(queue::add);
    StringBuilder order = new StringBuilder();
    while (!queue.isEmpty()) {
      order.appendCodePoint(queue.remove());
    }
    return order.toString();
  }
}
