package io.countersign.deploy.cluster.internal;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceDelegate;
import akka.dispatch.ExecutorServiceFactory;
import akka.dispatch.ForkJoinExecutorConfigurator;
import com.typesafe.config.Config;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;

/**
 * Akka's fork-join executor, with a new task for each run of a mailbox. Akka 2.8.5 submits the
 * mailbox itself again and again, which a {@code ForkJoinPool} does not allow.
 */
public final class FreshTasks extends ExecutorServiceConfigurator {
  private final ForkJoinExecutorConfigurator pools;

  /** Called by Akka. */
  public FreshTasks(Config dispatcher, DispatcherPrerequisites prerequisites) {
    super(dispatcher, prerequisites);
    pools =
        new ForkJoinExecutorConfigurator(dispatcher.getConfig("fork-join-executor"), prerequisites);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    ExecutorServiceFactory factory = pools.createExecutorServiceFactory(id, threads);
    return () -> new Pool(factory.createExecutorService());
  }

  private record Pool(ExecutorService executor) implements ExecutorServiceDelegate {
    @Override
    public void execute(Runnable task) {
      executor.execute(() -> task.run());
    }
  }
}
