package io.countersign.admin.internal.signing;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** A small thread pool on which the files of a signing list are written or verified in parallel. */
final class Workers implements AutoCloseable {
  /** Larger files are handled one at a time, to bound the memory. */
  static final int SMALL_BYTES = 4 * 1024 * 1024;

  private static final int THREADS = 4;

  private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

  <T> Future<T> start(Callable<T> task) {
    return threads.submit(task);
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
