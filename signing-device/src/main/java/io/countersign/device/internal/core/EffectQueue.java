package io.countersign.device.internal.core;

import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Holds effects back until all log entries before them are durable (I7): write, sync, act, answer.
 * Entries that arrive during a sync form the next batch and share one sync.
 *
 * <p>Confined to the device actor.
 */
public final class EffectQueue {
  /** Size limit of a batch, well below the log's own. */
  private static final int BATCH_CHARS = LogLimits.BATCH_OCTETS / 2;

  private static final int BATCH_ENTRIES = 256;
  private static final int ENTRY_CHARS = 1024;

  private final Deque<Effect> waiting = new ArrayDeque<>();

  /** The entries that no batch has taken, by step. */
  private final Deque<List<LogEntry>> unwritten = new ArrayDeque<>();

  private int syncing;
  private int durable;

  /**
   * Adds one step's effects. Its entries share a batch if they fit into one, so that a crash keeps
   * all or none: the end of a pause, for example, has an entry for each resumer.
   */
  public void add(List<Effect> effects) {
    waiting.addAll(effects);
    List<LogEntry> step = new ArrayList<>();
    int chars = 0;
    for (Effect effect : effects) {
      if (effect instanceof Effect.Append append) {
        int more = chars(append.entry());
        if (step.isEmpty() || chars + more > BATCH_CHARS || step.size() == BATCH_ENTRIES) {
          step = new ArrayList<>();
          chars = 0;
          unwritten.add(step);
        }
        step.add(append.entry());
        chars += more;
      }
    }
  }

  /** Returns true if entries wait and no sync is running. Call it after {@link #release}. */
  public boolean wantsWriting() {
    return syncing == 0 && !waiting.isEmpty();
  }

  /** Returns the entries to write now; empty if there are none or a sync is running. */
  public List<LogEntry> nextBatch() {
    List<LogEntry> batch = new ArrayList<>();
    if (syncing > 0) {
      return batch;
    }
    int chars = 0;
    while (!unwritten.isEmpty()) {
      List<LogEntry> step = unwritten.element();
      chars += step.stream().mapToInt(EffectQueue::chars).sum();
      if (!batch.isEmpty() && (chars > BATCH_CHARS || batch.size() + step.size() > BATCH_ENTRIES)) {
        break;
      }
      batch.addAll(unwritten.remove());
    }
    syncing = batch.size();
    return batch;
  }

  /** Marks the last batch as durable. */
  public void synced() {
    durable += syncing;
    syncing = 0;
  }

  /** Removes and returns, in order, the effects that no longer wait for a log entry. */
  public List<Effect> release() {
    List<Effect> released = new ArrayList<>();
    while (!waiting.isEmpty()) {
      boolean append = waiting.element() instanceof Effect.Append;
      if (append && durable == 0) {
        break;
      }
      Effect effect = waiting.remove();
      if (append) {
        durable--;
      } else {
        released.add(effect);
      }
    }
    return released;
  }

  /**
   * Removes and returns all waiting effects, after a failed write. They must not be carried out.
   */
  public List<Effect> discardAll() {
    List<Effect> rest = List.copyOf(waiting);
    waiting.clear();
    unwritten.clear();
    return rest;
  }

  private static int chars(LogEntry entry) {
    int chars = ENTRY_CHARS;
    for (Object value : entry.body().values()) {
      if (value instanceof String text) {
        chars += text.length();
      } else if (value instanceof List<?> list) {
        chars += list.stream().mapToInt(item -> String.valueOf(item).length() + 3).sum();
      }
    }
    return chars;
  }
}
