package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DeadlineTest {
  /** Starts just before the clock's value overflows. */
  private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1);

  private final AtomicInteger reads = new AtomicInteger();

  private int read() {
    now.incrementAndGet();
    return reads.incrementAndGet();
  }

  private int poll(Duration limit, int wanted) throws InterruptedException {
    return new Deadline(limit, now::get).poll(Duration.ZERO, this::read, value -> value == wanted);
  }

  @Test
  void stopsAtTheWantedValue() throws Exception {
    assertThat(poll(Duration.ofSeconds(Long.MAX_VALUE), 3)).isEqualTo(3);
  }

  @Test
  void returnsTheLastValueWhenTheTimeIsUp() throws Exception {
    assertThat(poll(Duration.ofNanos(5), 9)).isEqualTo(5);
  }

  @Test
  void readsOnceWithoutAnyTime() throws Exception {
    assertThat(poll(Duration.ofSeconds(-1), 9)).isEqualTo(1);
  }
}
