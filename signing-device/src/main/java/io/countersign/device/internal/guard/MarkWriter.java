package io.countersign.device.internal.guard;

import io.countersign.device.GuardSetup;
import io.countersign.device.MarkStore;
import io.countersign.device.internal.guard.GuardMessage.MarkWritten;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.guard.Mark;
import io.countersign.protocol.internal.text.Causes;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Saves the guard's {@link Mark} (its state across restarts) often enough that a restart hides
 * little heartbeat silence. It writes on a dedicated thread, so that a hung disk cannot block the
 * guard. A write that is still running when the next is due counts as failed. Confined to the guard
 * actor.
 */
public final class MarkWriter implements Closeable {
  private static final Duration MOST = Duration.ofSeconds(5);
  private static final int PER_LIMIT = 4;

  private final String device;
  private final MarkStore marks;
  private final Consumer<MarkWritten> guard;
  private final Logger log;
  private final ExecutorService disk;

  private final Queue<Runnable> afterSaving = new ArrayDeque<>();

  private Duration every = MOST;
  private @Nullable Mark latest;
  private @Nullable Mark writing;
  private @Nullable Mark waiting;
  private boolean saved = true;
  private boolean erased;
  private Duration next = Duration.ZERO;

  private MarkWriter(GuardSetup setup, Consumer<MarkWritten> guard, Logger log) {
    this.device = setup.device();
    this.marks = setup.marks();
    this.disk = marks.thread();
    this.guard = guard;
    this.log = log;
    follow(setup.heartbeat().policy());
  }

  /**
   * Creates a writer whose interval is a quarter of the disarm timeout, and at most 5 s.
   *
   * @param guard receives the result of each write, and must pass it to {@link #tried}
   */
  public static MarkWriter of(GuardSetup setup, Consumer<MarkWritten> guard, Logger log) {
    return new MarkWriter(setup, guard, log);
  }

  /** Adapts the interval to a new policy. */
  public void follow(HeartbeatPolicy policy) {
    Duration part = policy.disarmAfter().dividedBy(PER_LIMIT);
    every = part.compareTo(MOST) < 0 ? part : MOST;
  }

  /** Returns true unless the latest write failed or is overdue. */
  public boolean isSaved() {
    return saved;
  }

  /** Returns true if the latest durable mark says that the device is erased. */
  boolean saysErased() {
    return saved && erased;
  }

  public boolean isDue(Duration now) {
    return now.compareTo(next) >= 0;
  }

  /** Starts saving a mark, or queues it behind the running write. */
  public void save(Mark mark) {
    Duration now = mark.at().boot();
    next = now.plus(every);
    latest = mark;
    Mark before = writing;
    if (before == null) {
      write(mark);
      return;
    }
    waiting = mark;
    if (now.compareTo(before.at().boot().plus(every)) >= 0) {
      failed("it takes longer than " + every);
    }
  }

  /** Runs an action once the mark that was just passed is durable, has failed or is overdue. */
  public void afterSaving(Runnable action) {
    afterSaving.add(action);
  }

  private void runWaitingActions() {
    while (!afterSaving.isEmpty()) {
      afterSaving.remove().run();
    }
  }

  private void write(Mark mark) {
    writing = mark;
    disk.execute(() -> guard.accept(new MarkWritten(mark, attempted(mark))));
  }

  private Optional<String> attempted(Mark mark) {
    try {
      marks.save(mark);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(Causes.of(e));
    }
  }

  /** Handles the result of a write, and starts the queued one. */
  public void tried(MarkWritten over) {
    writing = null;
    if (over.problem().isPresent()) {
      failed(over.problem().get());
    } else {
      saved = true;
      erased = over.mark().erased();
    }
    Mark mark = waiting;
    if (mark != null) {
      waiting = null;
      write(mark);
    } else {
      runWaitingActions();
    }
  }

  private void failed(String why) {
    if (saved) {
      log.error("{} stops signing: its guard state (mark) cannot be saved: {}", device, why);
    }
    saved = false;
    runWaitingActions();
  }

  /**
   * Shuts the thread down. If the latest mark has a hold and may not be durable, it first writes
   * that mark, and waits up to 5 s for the disk.
   */
  @Override
  public void close() {
    Mark last = latest;
    if (last == null || last.held().isZero() || (writing == null && saved)) {
      disk.shutdown();
      return;
    }
    disk.execute(() ->
        attempted(last).ifPresent(why -> log.error("{} cannot save its hold: {}", device, why)));
    disk.shutdown();
    try {
      if (!disk.awaitTermination(MOST.toMillis(), TimeUnit.MILLISECONDS)) {
        log.error("{} cannot save its hold: it takes longer than {}", device, MOST);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    runWaitingActions();
  }
}
