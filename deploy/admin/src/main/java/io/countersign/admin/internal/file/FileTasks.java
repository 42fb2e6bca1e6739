package io.countersign.admin.internal.file;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Waits for tasks that read or write files on other threads. */
public final class FileTasks {
  private FileTasks() {}

  /** Waits for a result, and throws what its task threw. */
  public static <T> T await(Future<T> result) throws IOException, InterruptedException {
    try {
      return result.get();
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case Error failure -> throw failure;
        case null, default -> throw new IllegalStateException(e);
      }
    }
  }

  /** As {@link #await}, but reports an interruption as a stream does. */
  public static <T> T awaitRead(Future<T> result) throws IOException {
    try {
      return await(result);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("reading was interrupted");
    }
  }
}
