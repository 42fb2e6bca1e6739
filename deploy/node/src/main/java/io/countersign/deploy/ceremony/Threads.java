package io.countersign.deploy.ceremony;

import io.countersign.protocol.internal.io.DaemonThreads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Thread and executor factories for a ceremony. */
final class Threads {
  private Threads() {}

  /** Starts a daemon thread. */
  static void start(String name, Runnable work) {
    var _ = started(name, work);
  }

  /** Starts a daemon thread and returns it, for a caller that will join it. */
  static Thread started(String name, Runnable work) {
    Thread thread = DaemonThreads.start(name, work);
    return thread;
  }

  /** Returns a fixed thread pool that discards tasks submitted after shutdown. */
  static ExecutorService working(int threads) {
    return new ThreadPoolExecutor(
        threads,
        threads,
        0,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        new ThreadPoolExecutor.DiscardPolicy());
  }
}
