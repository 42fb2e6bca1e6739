package io.countersign.coordinator.internal.replication;

import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the checks of a coordinator's stored files periodically on a background thread, so that
 * damage is found while other coordinators still have good copies. A <em>pass</em> reads all files
 * once. It is rate-limited, and followed by a rest in proportion to its size, so that it does not
 * slow signing down.
 */
final class Scrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  /** The time between quick checks, and the least time between two passes over all files. */
  static final Duration INTERVAL = Duration.ofSeconds(10);

  /** A <em>step</em> of a pass reads this many bytes, and then pauses. */
  static final long STEP_BYTES = 1 << 20;

  /** The pause after a step, which limits a pass to 16 MiB a second. */
  private static final Duration STEP_PAUSE = Duration.ofMillis(63);

  /**
   * Replaces that pause while the journal grows, so that a pass leaves the processor to signing.
   */
  private static final Duration BUSY_STEP_PAUSE = Duration.ofSeconds(1);

  /** The idle time after a pass, for each step that it read. */
  private static final Duration REST_PER_STEP = Duration.ofSeconds(1);

  private final Duration interval;
  private final LongSupplier journalLength;
  private final List<Check> quick;
  private final List<Check> thorough;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread = DaemonThreads.create("coordinator-scrubber", this::run);

  /** The bytes read in the current or most recent pass. */
  private long passBytes;

  private long lastJournalLength;
  private String lastFailure = "";

  /** Reads some files, and repairs or reports those that are damaged. */
  @FunctionalInterface
  interface Check {
    void run(Pace pace) throws IOException;
  }

  /**
   * Creates the scrubber.
   *
   * @param journalLength gives the size of the journal, whose growth shows that requests are
   *     arriving
   * @param quick the checks whose cost does not grow with the data
   * @param thorough the checks that make a pass
   */
  Scrubber(Duration interval, LongSupplier journalLength, List<Check> quick, List<Check> thorough) {
    this.interval = interval;
    this.journalLength = journalLength;
    this.quick = quick;
    this.thorough = thorough;
  }

  void start() {
    thread.start();
  }

  /**
   * Runs the quick checks in each interval, and a pass once the rest after the last one is over.
   */
  private void run() {
    MonotonicTime passEnded = MonotonicTime.now();
    try {
      while (true) {
        pause(interval);
        runEach(quick, Pace.NONE);
        if (passEnded.isOlderThan(REST_PER_STEP.multipliedBy(passBytes / STEP_BYTES))) {
          passBytes = 0;
          runEach(thorough, this::slowDown);
          passEnded = MonotonicTime.now();
        }
      }
    } catch (InterruptedIOException stopping) {
      // The next start begins a new pass.
    }
  }

  /** Runs the checks. One that fails is repeated in its next turn, and does not stop the others. */
  private void runEach(List<Check> checks, Pace pace) throws InterruptedIOException {
    for (Check check : checks) {
      try {
        check.run(pace);
      } catch (IOException | RuntimeException e) {
        // Ends the thread if the check failed because the scrubber is closing.
        pause(Duration.ZERO);
        if (!Causes.of(e).equals(lastFailure)) {
          lastFailure = Causes.of(e);
          LOG.warn("this coordinator cannot check all of its files: {}", lastFailure);
        }
      }
    }
  }

  /** Counts the bytes that a check has read, and pauses for each step that they complete. */
  private void slowDown(long bytes) throws InterruptedIOException {
    long steps = (passBytes + bytes) / STEP_BYTES - passBytes / STEP_BYTES;
    passBytes += bytes;
    if (steps > 0) {
      long length = journalLength.getAsLong();
      Duration each = length == lastJournalLength ? STEP_PAUSE : BUSY_STEP_PAUSE;
      lastJournalLength = length;
      pause(each.multipliedBy(steps));
    }
  }

  /** Waits, and throws if the scrubber is closed. */
  private void pause(Duration time) throws InterruptedIOException {
    try {
      if (!closing.await(time.toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new InterruptedIOException("this coordinator is stopping");
  }

  @Override
  public void close() {
    closing.countDown();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
