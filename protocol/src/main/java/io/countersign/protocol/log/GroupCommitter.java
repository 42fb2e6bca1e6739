package io.countersign.protocol.log;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Group commit for a {@link NodeLog}: a single writer thread puts everything submitted during one
 * sync into the next batch. Submissions keep their order and are never split.
 *
 * <p>When a commit fails, all waiting submissions fail with it, because they may depend on the
 * failed one. Completions run on the writer thread and must be short, such as telling an actor.
 */
public final class GroupCommitter implements Closeable {
  private final NodeLog log;
  private final int maxWaiting;
  private final Optional<Executor> writer;
  private final Thread thread;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Deque<Submission> queue = new ArrayDeque<>();
  private boolean closed;

  private record Submission(List<LogEntry> entries, CompletableFuture<List<LogRecord>> done) {}

  private GroupCommitter(NodeLog log, int maxWaiting) {
    this.log = log;
    this.maxWaiting = maxWaiting;
    this.writer = log.writer();
    this.thread = new Thread(this::run, "node-log");
    this.thread.setDaemon(true);
  }

  /**
   * Starts the writer thread. Closing the committer closes the log.
   *
   * @param maxWaiting maximum number of waiting submissions, at least 1; further ones are rejected
   */
  public static GroupCommitter start(NodeLog log, int maxWaiting) {
    GroupCommitter committer = new GroupCommitter(log, maxWaiting);
    if (committer.writer.isEmpty()) {
      committer.thread.start();
    }
    return committer;
  }

  /**
   * Submits entries to be written atomically.
   *
   * @param entries 1 to {@link LogLimits#BATCH_RECORDS}, in total well below {@link
   *     LogLimits#BATCH_OCTETS}
   * @return completes when they are durable; fails with {@link LogUnwritable} if they were not
   *     committed, or with {@link IllegalStateException} if the queue is full or the log is closed
   */
  public CompletionStage<List<LogRecord>> submit(List<LogEntry> entries) {
    return submit(entries, Runnable::run);
  }

  /**
   * Like {@link #submit(List)}, for callers that share an executor. The writer is woken through
   * that executor, so submissions from tasks already queued there join the same batch.
   */
  public CompletionStage<List<LogRecord>> submit(List<LogEntry> entries, Executor behind) {
    Submission submission = new Submission(List.copyOf(entries), new CompletableFuture<>());
    lock.lock();
    try {
      if (closed || queue.size() >= maxWaiting) {
        submission.done.completeExceptionally(
            new IllegalStateException(
                closed
                    ? "the log is closed"
                    : maxWaiting + " submissions are already waiting for the log"));
      } else {
        queue.add(submission);
      }
    } finally {
      lock.unlock();
    }
    behind.execute(this::wake);
    return submission.done;
  }

  private void wake() {
    lock.lock();
    try {
      if (!queue.isEmpty()) {
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
    writer.ifPresent(other -> other.execute(this::commitWaiting));
  }

  /** Waits until all submissions are written, then closes the log. */
  @Override
  public void close() throws IOException {
    stop();
    writer.ifPresent(other -> run());
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    log.close();
  }

  /** Commits one waiting batch. Runs on the store's own executor after each submission. */
  private void commitWaiting() {
    if (isAnyWaiting()) {
      commit(next());
    }
  }

  private boolean isAnyWaiting() {
    lock.lock();
    try {
      return !queue.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    List<Submission> batch = next();
    try {
      while (!batch.isEmpty()) {
        commit(batch);
        batch = next();
      }
    } finally {
      stop();
      fail(
          batch,
          new IllegalStateException(
              "the log's writer thread stopped because of an internal error"));
      fail(waiting(), new IllegalStateException("the log is closed"));
    }
  }

  private void commit(List<Submission> batch) {
    List<LogEntry> entries = new ArrayList<>();
    batch.forEach(submission -> entries.addAll(submission.entries));
    try {
      List<LogRecord> records = log.commit(entries);
      int from = 0;
      for (Submission submission : batch) {
        int to = from + submission.entries.size();
        submission.done.complete(List.copyOf(records.subList(from, to)));
        from = to;
      }
    } catch (LogUnwritable e) {
      List<Submission> behind = waiting();
      fail(batch, e);
      fail(behind, e);
    } catch (IllegalArgumentException e) {
      fail(batch, e);
    }
  }

  /**
   * Waits for submissions and takes as many as fit one batch. Returns none once closed and drained.
   */
  private List<Submission> next() {
    List<Submission> batch = new ArrayList<>();
    lock.lock();
    try {
      while (queue.isEmpty() && !closed) {
        changed.awaitUninterruptibly();
      }
      int records = 0;
      long bytes = 0;
      while (!queue.isEmpty()) {
        Submission first = queue.element();
        records += first.entries.size();
        bytes += bytes(first);
        boolean fits = records <= LogLimits.BATCH_RECORDS && bytes <= LogLimits.BATCH_OCTETS - 1024;
        if (!batch.isEmpty() && !fits) {
          break;
        }
        batch.add(queue.remove());
      }
    } finally {
      lock.unlock();
    }
    return batch;
  }

  private static long bytes(Submission submission) {
    return submission.entries.stream()
        .mapToLong(entry -> 512L + LogLines.bodyBytes(entry.body()))
        .sum();
  }

  private List<Submission> waiting() {
    lock.lock();
    try {
      List<Submission> waiting = List.copyOf(queue);
      queue.clear();
      return waiting;
    } finally {
      lock.unlock();
    }
  }

  private void stop() {
    lock.lock();
    try {
      closed = true;
      changed.signal();
    } finally {
      lock.unlock();
    }
  }

  private static void fail(List<Submission> submissions, Exception cause) {
    submissions.forEach(submission -> submission.done.completeExceptionally(cause));
  }
}
