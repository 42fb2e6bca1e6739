package io.countersign.device.internal.server;

import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogLimits;
import io.countersign.protocol.log.LogRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Runs actions in order, each after its log entry is durable (I7). One append is outstanding at a
 * time, and entries that arrive meanwhile form the next batch. An action without an entry keeps its
 * place in the order. Not thread-safe.
 */
final class WriteAheadQueue {
  private final GroupCommitter log;
  private List<Step> waiting = new ArrayList<>();
  private List<Step> outstanding = List.of();

  private record Step(Optional<LogEntry> entry, Runnable act) {}

  /** Takes ownership of the log. */
  WriteAheadQueue(GroupCommitter log) {
    this.log = log;
  }

  void add(LogEntry entry) {
    add(Optional.of(entry), () -> {});
  }

  void add(Optional<LogEntry> entry, Runnable act) {
    waiting.add(new Step(entry, act));
  }

  /**
   * Starts writing the next batch, or runs its actions at once if none has an entry.
   *
   * @return completes when the batch is durable, after which the caller calls {@link #synced};
   *     empty if there is nothing to write or a write is running
   */
  Optional<CompletionStage<List<LogRecord>>> next() {
    if (!outstanding.isEmpty()) {
      return Optional.empty();
    }
    int length = Math.min(waiting.size(), LogLimits.BATCH_RECORDS);
    List<Step> batch = List.copyOf(waiting.subList(0, length));
    waiting = new ArrayList<>(waiting.subList(length, waiting.size()));
    List<LogEntry> entries = batch.stream().flatMap(step -> step.entry().stream()).toList();
    if (entries.isEmpty()) {
      batch.forEach(step -> step.act().run());
      return Optional.empty();
    }
    outstanding = batch;
    return Optional.of(log.submit(entries));
  }

  /** Runs the actions of the batch that has become durable. */
  void synced() {
    List<Step> done = outstanding;
    outstanding = List.of();
    done.forEach(step -> step.act().run());
  }

  /** Writes one entry after a failed append. The actions that were waiting never run. */
  CompletionStage<List<LogRecord>> afterFailure(LogEntry entry) {
    return log.submit(List.of(entry));
  }

  /** Waits for the running write, then closes the log. */
  void close() throws IOException {
    log.close();
  }
}
