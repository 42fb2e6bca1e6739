package io.countersign.deploy.notify.internal;

import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/** Sends messages one at a time on its own thread, with retries. Never blocks. Thread-safe. */
public final class DeliveryQueue implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration LONGEST_HOLD = Duration.ofHours(1);

  private final int capacity;
  private final List<Duration> pauses;
  private final Logger log;
  private final ScheduledThreadPoolExecutor sender;
  private final AtomicInteger waiting = new AtomicInteger();

  /** The {@link System#nanoTime} before which the receiver wants nothing. For the sender only. */
  private long heldUntil = System.nanoTime();

  /** A receiver's refusal. */
  static final class Declined extends IOException {
    private static final long serialVersionUID = 1L;

    final Duration hold;

    /**
     * @param pause the time for which it wants no message, which is kept for up to an hour
     */
    Declined(String message, Duration pause) {
      super(message);
      this.hold = pause.compareTo(LONGEST_HOLD) > 0 ? LONGEST_HOLD : pause;
    }
  }

  /** One attempt to send a message. */
  @FunctionalInterface
  public interface Delivery {
    void attempt() throws IOException, InterruptedException;
  }

  /**
   * @param capacity the most messages that wait, including those that wait for a retry
   * @param pauses the delay before each retry
   */
  public DeliveryQueue(String threadName, int capacity, List<Duration> pauses, Logger log) {
    this.capacity = capacity;
    this.pauses = List.copyOf(pauses);
    this.log = log;
    this.sender = new ScheduledThreadPoolExecutor(1, DaemonThreads.factory(threadName));
    sender.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /**
   * Queues a message, unless the queue is full or closed.
   *
   * @param what the message, for the log, such as "an alarm"
   * @param where its destination, for the log
   * @return false if the message was dropped
   */
  public boolean offer(String what, String where, Delivery delivery) {
    if (waiting.incrementAndGet() <= capacity) {
      try {
        sender.execute(() -> send(what, where, delivery, 0));
        return true;
      } catch (RejectedExecutionException closed) {
        // Dropped below.
      }
    }
    waiting.decrementAndGet();
    return false;
  }

  /** Runs a task on this queue's thread after a delay, unless the queue is closed before. */
  void later(Duration delay, Runnable task) {
    try {
      var _ = sender.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      // Closing drops the tasks that wait, and this one with them.
    }
  }

  private void send(String what, String where, Delivery delivery, int retries) {
    long held = heldUntil - System.nanoTime();
    if (held > 0 && !sender.isShutdown()) {
      Future<?> _ =
          sender.schedule(() -> send(what, where, delivery, retries), held, TimeUnit.NANOSECONDS);
      return;
    }
    boolean retrying = false;
    try {
      delivery.attempt();
    } catch (IOException e) {
      if (e instanceof Declined declined) {
        heldUntil = System.nanoTime() + declined.hold.toNanos();
      }
      retrying = retries < pauses.size() && !sender.isShutdown();
      if (retrying) {
        log.warn("{} did not reach {} and will be retried: {}", what, where, Causes.of(e));
        Future<?> _ =
            sender.schedule(
                () -> send(what, where, delivery, retries + 1),
                pauses.get(retries).toMillis(),
                TimeUnit.MILLISECONDS);
      } else {
        log.error("{} did not reach {}: {}", what, where, Causes.of(e));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      log.error("{} did not reach {}: this node is stopping", what, where);
    } finally {
      if (!retrying) {
        waiting.decrementAndGet();
      }
    }
  }

  /** Waits up to two seconds for queued messages. Those that wait for a retry are dropped. */
  @Override
  public void close() {
    sender.shutdown();
    try {
      if (!sender.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        sender.shutdownNow();
      }
    } catch (InterruptedException e) {
      sender.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
