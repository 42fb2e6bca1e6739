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
  private int syncing;
  private int durable;

  public void add(List<Effect> effects) {
    waiting.addAll(effects);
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
    int skip = durable;
    for (Effect effect : waiting) {
      if (effect instanceof Effect.Append append && skip-- <= 0) {
        chars += chars(append.entry());
        if (!batch.isEmpty() && (chars > BATCH_CHARS || batch.size() >= BATCH_ENTRIES)) {
          break;
        }
        batch.add(append.entry());
      }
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
