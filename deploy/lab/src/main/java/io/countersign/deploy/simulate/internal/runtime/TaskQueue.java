package io.countersign.deploy.simulate.internal.runtime;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** An executor without threads that hands each task to a consumer, which runs it later. */
public final class TaskQueue extends AbstractExecutorService {
  private final Consumer<Runnable> runner;
  private boolean shut;

  public TaskQueue(Consumer<Runnable> runner) {
    this.runner = runner;
  }

  @Override
  public void execute(Runnable task) {
    runner.accept(task);
  }

  @Override
  public void shutdown() {
    shut = true;
  }

  @Override
  public List<Runnable> shutdownNow() {
    shut = true;
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return shut;
  }

  @Override
  public boolean isTerminated() {
    return shut;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return shut;
  }
}
