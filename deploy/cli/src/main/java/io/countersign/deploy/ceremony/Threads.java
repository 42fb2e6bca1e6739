package io.countersign.deploy.ceremony;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Threads of a ceremony's processes. */
final class Threads {
  private Threads() {}

  /** One that waits for others; it keeps no process alive. */
  static void start(String name, Runnable work) {
    Thread unused = started(name, work);
  }

  /** The same, for who has to wait for its end. */
  static Thread started(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  /** So many that work; what comes after their end does not count any more. */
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
