package io.countersign.coordinator.internal.support;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Lets callers take turns on an executor: each has a bounded queue of its own, and only its first
 * task is with the executor. Thread-safe.
 */
public final class Turns {
  private final Executor executor;
  private final int most;
  private final Map<String, Queue<Runnable>> queues = new HashMap<>();

  public Turns(Executor executor, int mostPerCaller) {
    this.executor = executor;
    this.most = mostPerCaller;
  }

  /** Queues the work of an authenticated caller. Returns empty if its queue is full. */
  public synchronized <T> Optional<CompletionStage<T>> offer(String caller, Supplier<T> work) {
    Queue<Runnable> queue = queues.computeIfAbsent(caller, name -> new ArrayDeque<>());
    if (queue.size() >= most) {
      return Optional.empty();
    }
    CompletionStage<T> result =
        CompletableFuture.supplyAsync(work, queue::add)
            .whenComplete((value, failure) -> next(caller, queue));
    if (queue.size() == 1) {
      executor.execute(queue.element());
    }
    return Optional.of(result);
  }

  private synchronized void next(String caller, Queue<Runnable> queue) {
    queue.remove();
    if (queue.isEmpty()) {
      queues.remove(caller);
    } else {
      executor.execute(queue.element());
    }
  }
}
