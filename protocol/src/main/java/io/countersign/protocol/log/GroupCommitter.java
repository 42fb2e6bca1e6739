package io.countersign.protocol.log;

import io.countersign.protocol.internal.io.CommitQueue;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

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
  private final CommitQueue<Submission> queue;

  private record Submission(List<LogEntry> entries, CompletableFuture<List<LogRecord>> done) {}

  private GroupCommitter(NodeLog log, int maxWaiting) {
    this.log = log;
    this.maxWaiting = maxWaiting;
    this.queue = new CommitQueue<>("node-log", maxWaiting, log.writer(), new Batches());
  }

  /**
   * Starts the writer thread. Closing the committer closes the log.
   *
   * @param maxWaiting maximum number of waiting submissions, at least 1; further ones are rejected
   */
  public static GroupCommitter start(NodeLog log, int maxWaiting) {
    GroupCommitter committer = new GroupCommitter(log, maxWaiting);
    committer.queue.start();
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
    CommitQueue.Admission admission = queue.add(submission);
    if (admission != CommitQueue.Admission.QUEUED) {
      submission.done.completeExceptionally(
          new IllegalStateException(
              admission == CommitQueue.Admission.CLOSED
                  ? "the log is closed"
                  : maxWaiting + " submissions are already waiting for the log"));
    }
    behind.execute(queue::wake);
    return submission.done;
  }

  /** Waits until all submissions are written, then closes the log. */
  @Override
  public void close() throws IOException {
    queue.close();
    log.close();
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
      List<Submission> behind = queue.drain();
      fail(batch, e);
      fail(behind, e);
    } catch (IllegalArgumentException e) {
      fail(batch, e);
    }
  }

  private static long bytes(Submission submission) {
    return submission.entries.stream()
        .mapToLong(entry -> 512L + LogLines.bodyBytes(entry.body()))
        .sum();
  }

  private static void fail(List<Submission> submissions, Exception cause) {
    submissions.forEach(submission -> submission.done.completeExceptionally(cause));
  }

  private final class Batches implements CommitQueue.Writer<Submission> {
    @Override
    public Predicate<Submission> newBatch() {
      return new Predicate<>() {
        private int records;
        private long bytes;

        @Override
        public boolean test(Submission next) {
          records += next.entries.size();
          bytes += bytes(next);
          return records <= LogLimits.BATCH_RECORDS && bytes <= LogLimits.BATCH_OCTETS - 1024;
        }
      };
    }

    @Override
    public void commit(List<Submission> batch) {
      GroupCommitter.this.commit(batch);
    }

    @Override
    public void abandon(List<Submission> inFlight, List<Submission> waiting) {
      fail(
          inFlight,
          new IllegalStateException(
              "the log's writer thread stopped because of an internal error"));
      fail(waiting, new IllegalStateException("the log is closed"));
    }
  }
}
