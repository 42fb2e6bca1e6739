package io.countersign.coordinator.internal.node;

import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The configuration records for one message to a node that is behind. Their number follows the
 * node's progress, so a slow or stuck node is not sent the same megabyte again and again.
 *
 * @param after the record that the node reported
 * @param size the most records to send
 * @param at monotonic time of the report
 */
record CatchUpWindow(long after, int size, Duration at) {
  static final int MAX_RECORDS = 512;

  /** The factor for a node that has applied its whole window. */
  private static final int GROWTH = 8;

  /** The factor for any other node, so that it does not run out before its next report. */
  private static final int HEADROOM = 2;

  /** After this pause, a node's earlier progress says nothing about its speed. */
  private static final Duration EXPIRES = Duration.ofSeconds(15);

  static CatchUpWindow first(long reported, Duration now) {
    return new CatchUpWindow(reported, MAX_RECORDS, now);
  }

  /** Returns the window for the node's next report. */
  CatchUpWindow next(long reported, Duration now) {
    if (now.minus(at).compareTo(EXPIRES) > 0) {
      return first(reported, now);
    }
    long applied = reported - after;
    long wanted = Math.max(1, applied * (applied >= size ? GROWTH : HEADROOM));
    return new CatchUpWindow(reported, (int) Math.min(wanted, MAX_RECORDS), now);
  }

  /**
   * Reads the first record, and as many more as fit into {@link Wire#MAX_CONTENT}.
   *
   * @param last the current record; a later one may be stored but not yet logged (I7)
   */
  List<String> read(RecordTaker.Keeper store, long last) throws IOException {
    List<String> records = new ArrayList<>();
    long bytes = 0;
    for (long sequence = after + 1; sequence <= Math.min(last, after + size); sequence++) {
      Optional<String> text = store.text(sequence);
      bytes += text.map(String::length).orElse(0);
      if (text.isEmpty() || (bytes > Wire.MAX_CONTENT && !records.isEmpty())) {
        break;
      }
      records.add(text.get());
    }
    return records;
  }
}
