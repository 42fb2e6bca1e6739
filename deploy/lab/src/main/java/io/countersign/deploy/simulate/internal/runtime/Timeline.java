package io.countersign.deploy.simulate.internal.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Virtual time and its task queue. Ready tasks run one at a time in an order drawn from the seed,
 * like threads on a busy machine. Time advances only when no task is ready. Not thread-safe.
 */
public final class Timeline {
  private final Random order;
  private final List<Runnable> ready = new ArrayList<>();
  private final PriorityQueue<ScheduledTask> later = new PriorityQueue<>();
  private long now;
  private long number;
  private boolean blocking;
  private Duration skipped = Duration.ZERO;
  private long skippedTo;

  /** A task that runs at its scheduled time unless it is cancelled first. */
  public static final class ScheduledTask implements Comparable<ScheduledTask> {
    private final long at;
    private final long number;
    private @Nullable Runnable task;

    private ScheduledTask(long at, long number, Runnable task) {
      this.at = at;
      this.number = number;
      this.task = task;
    }

    /** Cancels the task. Returns false if it has already run or been cancelled. */
    public boolean cancel() {
      boolean waits = task != null;
      task = null;
      return waits;
    }

    boolean isOver() {
      return task == null;
    }

    @Override
    public int compareTo(ScheduledTask other) {
      return at == other.at ? Long.compare(number, other.number) : Long.compare(at, other.at);
    }
  }

  public Timeline(Random order) {
    this.order = order;
  }

  /** Returns the nanoseconds since the simulation started. */
  public long nanos() {
    return now;
  }

  public Duration now() {
    return Duration.ofNanos(now);
  }

  /** Queues a task to run at the current virtual time. */
  public void ready(Runnable task) {
    ready.add(task);
  }

  /** Queues a task that waits for its own writes, which must therefore complete at once. */
  void readyBlocking(Runnable task) {
    ready.add(() -> {
      blocking = true;
      try {
        task.run();
      } finally {
        blocking = false;
      }
    });
  }

  /** Returns true while a task of {@link #readyBlocking} runs. */
  public boolean isBlocking() {
    return blocking;
  }

  public ScheduledTask after(Duration pause, Runnable task) {
    return after(pause.toNanos(), task);
  }

  public ScheduledTask after(long nanos, Runnable task) {
    ScheduledTask entry = new ScheduledTask(now + Math.max(0, nanos), number++, task);
    later.add(entry);
    return entry;
  }

  /** Jumps ahead in one step. Tasks that were due meanwhile run late, and only once. */
  public void skip(Duration time) {
    now += time.toNanos();
    skipped = time;
    skippedTo = now;
  }

  /** Returns the length of the jump that has just ended, while its late tasks run; else zero. */
  public Duration justSkipped() {
    return now == skippedTo ? skipped : Duration.ZERO;
  }

  /**
   * Runs the next task.
   *
   * @param end the latest time, on the scale of {@link #now}, at which a task may be due
   * @return false if no task is due by then; time has then advanced to {@code end}
   */
  public boolean step(Duration end) {
    if (!ready.isEmpty()) {
      int chosen = ready.size() == 1 ? 0 : order.nextInt(ready.size());
      Runnable last = ready.remove(ready.size() - 1);
      Runnable task = chosen == ready.size() ? last : ready.set(chosen, last);
      task.run();
      return true;
    }
    ScheduledTask next = later.peek();
    while (next != null && next.isOver()) {
      later.remove();
      next = later.peek();
    }
    if (next == null || next.at > end.toNanos()) {
      now = Math.max(now, end.toNanos());
      return false;
    }
    later.remove();
    now = Math.max(now, next.at);
    Runnable task = next.task;
    next.task = null;
    if (task != null) {
      task.run();
    }
    return true;
  }
}
