package io.countersign.deploy.notify.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class DeliveryQueueTest {
  @Test
  void aDelayedTaskRunsOnTheQueuesThreadAndEndsWithIt() throws Exception {
    DeliveryQueue queue = new DeliveryQueue("delayed", 1, List.of(), NOPLogger.NOP_LOGGER);
    AtomicInteger late = new AtomicInteger();
    CompletableFuture<Thread> ran = new CompletableFuture<>();
    queue.later(Duration.ofDays(1), late::incrementAndGet);
    queue.later(Duration.ZERO, () -> ran.complete(Thread.currentThread()));
    Thread thread = ran.get(60, TimeUnit.SECONDS);
    assertThat(thread.getName()).isEqualTo("delayed");

    queue.close();
    queue.later(Duration.ZERO, late::incrementAndGet);
    thread.join(60_000);

    assertThat(thread.isAlive()).isFalse();
    assertThat(late).hasValue(0);
  }
}
