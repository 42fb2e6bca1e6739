package io.countersign.deploy.chaos;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

/**
 * Checks in a chaos drill that the ring recovers by itself after a fault. No other fault runs
 * meanwhile, because restarting a node could hide a failure to recover. Thread-safe.
 */
final class Recovery {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** How long the ring must stay whole, because its status lags behind a fault. */
  private static final Duration STEADY = Duration.ofSeconds(10);

  private final ChaosRing ring;
  private final HistoryWriter history;
  private final Consumer<String> progress;
  private final ReadWriteLock turns = new ReentrantReadWriteLock(/* fair= */ true);
  private volatile boolean failed;

  Recovery(ChaosRing ring, HistoryWriter history, Consumer<String> progress) {
    this.ring = ring;
    this.history = history;
    this.progress = progress;
  }

  /** Returns the lock that a fault holds if others may overlap it. */
  Lock together() {
    return turns.readLock();
  }

  /** Returns the lock that keeps all other faults away. */
  Lock alone() {
    return turns.writeLock();
  }

  /** Returns true once the ring has failed to become whole. */
  boolean hasFailed() {
    return failed;
  }

  /**
   * Waits for the running faults to end, then for a whole ring, and records the outcome. The caller
   * must not hold {@link #together}.
   */
  void check(String after) throws IOException, InterruptedException {
    Lock turn = alone();
    turn.lockInterruptibly();
    try {
      if (!failed) {
        watch(after);
      }
    } finally {
      turn.unlock();
    }
  }

  private void watch(String after) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    long broken = begin;
    List<String> missing;
    do {
      TimeUnit.SECONDS.sleep(1);
      missing = ring.missing();
      broken = missing.isEmpty() ? broken : System.nanoTime();
    } while (System.nanoTime() - broken < STEADY.toNanos() && broken - begin < LIMIT.toNanos());
    long seconds = TimeUnit.NANOSECONDS.toSeconds(broken - begin);
    failed = !missing.isEmpty();
    history.add("recovery", Map.of("after", after, "seconds", seconds, "missing", missing));
    progress.accept(
        "%d s after %s: %s"
            .formatted(seconds, after, failed ? String.join("; ", missing) : "the ring is whole"));
  }
}
