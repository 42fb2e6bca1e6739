package io.countersign.deploy.node;

import io.countersign.protocol.internal.io.DaemonThreads;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs a service's clean-up at once and then every two seconds, on a thread of its own. */
final class Sweeper implements AutoCloseable {
  private static final long SECONDS = 2;

  private final ScheduledExecutorService timer;

  /**
   * @param sweep must not throw, since it would never run again
   */
  Sweeper(String name, Runnable sweep) {
    timer = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory(name));
    var _ = timer.scheduleWithFixedDelay(sweep, 0, SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    timer.shutdown();
  }
}
