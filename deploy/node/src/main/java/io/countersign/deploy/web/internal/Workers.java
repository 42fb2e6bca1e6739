package io.countersign.deploy.web.internal;

import io.countersign.protocol.internal.io.DaemonThreads;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The threads of a listener. The JDK's server blocks one for each connection, from the first byte
 * of the handshake. A thread that misses its deadline is interrupted, which closes the connection.
 */
final class Workers implements Executor, AutoCloseable {
  static final int PER_ADDRESS = 16;
  private static final int THREADS = 128;

  private final ExecutorService threads = Executors.newCachedThreadPool(Workers::daemon);
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(1, Workers::daemon);
  private final Slots slots = new Slots(THREADS, PER_ADDRESS);
  private final Duration deadline;

  @SuppressWarnings("ThreadLocalUsage") // The threads belong to this instance.
  private final ThreadLocal<Turn> current = ThreadLocal.withInitial(Turn::new);

  Workers(Duration deadline) {
    this.deadline = deadline;
    timer.setRemoveOnCancelPolicy(true);
  }

  private static Thread daemon(Runnable task) {
    return DaemonThreads.create("node-listener", task);
  }

  @Override
  public void execute(Runnable connection) {
    threads.execute(() -> {
      try {
        turn().restartDeadline();
        connection.run();
      } finally {
        turn().end();
        current.remove();
      }
    });
  }

  /** Returns the turn of the calling thread. */
  Turn turn() {
    return current.get();
  }

  /** One thread's work for one connection. */
  final class Turn {
    private final Thread thread = Thread.currentThread();
    private @Nullable InetAddress caller;
    private @Nullable Future<?> alarm;
    private long step;

    /**
     * Counts the connection against its address.
     *
     * @throws RejectedExecutionException if there is no room; the server then closes the connection
     */
    void admit(InetAddress address) {
      if (!slots.take(address)) {
        throw new RejectedExecutionException("too many connections");
      }
      caller = address;
    }

    synchronized void restartDeadline() {
      long started = cancel();
      if (!timer.isShutdown()) {
        alarm = timer.schedule(() -> expire(started), deadline.toMillis(), TimeUnit.MILLISECONDS);
      }
    }

    /** No interrupt follows this call. One would close the files that the thread writes. */
    synchronized void stopDeadline() throws InterruptedIOException {
      cancel();
      if (thread.isInterrupted()) {
        throw new InterruptedIOException("the caller was too slow");
      }
    }

    private synchronized void expire(long started) {
      if (step == started) {
        thread.interrupt();
      }
    }

    private synchronized long cancel() {
      if (alarm != null) {
        alarm.cancel(false);
      }
      return ++step;
    }

    private void end() {
      cancel();
      if (caller != null) {
        slots.release(caller);
      }
    }
  }

  @Override
  public void close() {
    threads.shutdown();
    timer.shutdownNow();
  }
}
