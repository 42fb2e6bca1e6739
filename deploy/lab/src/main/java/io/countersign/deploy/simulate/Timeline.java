package io.countersign.deploy.simulate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Virtual time and everything that waits for it. What is ready runs one by one in the order that
 * the seed draws, as threads of a busy machine might; time goes on only when nothing is ready.
 * Thread: one.
 */
final class Timeline {
  private final Random order;
  private final List<Runnable> ready = new ArrayList<>();
  private final PriorityQueue<Later> later = new PriorityQueue<>();
  private long now;
  private long number;

  /** Something that is done at its time unless it is cancelled before. */
  static final class Later implements Comparable<Later> {
    private final long at;
    private final long number;
    private @Nullable Runnable task;

    private Later(long at, long number, Runnable task) {
      this.at = at;
      this.number = number;
      this.task = task;
    }

    /**
     * @return false if it was done or cancelled before
     */
    boolean cancel() {
      boolean waits = task != null;
      task = null;
      return waits;
    }

    boolean isOver() {
      return task == null;
    }

    @Override
    public int compareTo(Later other) {
      return at == other.at ? Long.compare(number, other.number) : Long.compare(at, other.at);
    }
  }

  Timeline(Random order) {
    this.order = order;
  }

  /** Nanoseconds since the beginning. */
  long nanos() {
    return now;
  }

  Duration now() {
    return Duration.ofNanos(now);
  }

  /** Does it as soon as may be. */
  void ready(Runnable task) {
    ready.add(task);
  }

  Later after(Duration pause, Runnable task) {
    return after(pause.toNanos(), task);
  }

  Later after(long nanos, Runnable task) {
    Later entry = new Later(now + Math.max(0, nanos), number++, task);
    later.add(entry);
    return entry;
  }

  /** Lets a long time pass in one step. Whatever was due in it is done late, and once. */
  void skip(Duration time) {
    now += time.toNanos();
  }

  /**
   * Does the next thing.
   *
   * @param end nothing later than that, by {@link #now}
   * @return false if there is nothing until then; it is that time now
   */
  boolean step(Duration end) {
    if (!ready.isEmpty()) {
      int chosen = ready.size() == 1 ? 0 : order.nextInt(ready.size());
      Runnable last = ready.remove(ready.size() - 1);
      Runnable task = chosen == ready.size() ? last : ready.set(chosen, last);
      task.run();
      return true;
    }
    Later next = later.peek();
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
