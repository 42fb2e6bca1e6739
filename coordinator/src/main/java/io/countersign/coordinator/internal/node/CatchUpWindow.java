package io.countersign.coordinator.internal.node;

import io.countersign.protocol.internal.node.RecordRange;
import io.countersign.protocol.wire.RecordTaker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * The configuration records for one message to a node that is behind. Their number follows the
 * node's progress, so a slow or stuck node is not sent the same megabyte again and again.
 *
 * @param after the record that the node reported
 * @param size the most records to send
 * @param at monotonic time of the report
 */
record CatchUpWindow(long after, int size, Duration at) {
  static final int MAX_RECORDS = RecordRange.MAX_RECORDS;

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

  /** Reads the window's records, up to the current one. */
  List<String> read(RecordTaker.Keeper store, long current) throws IOException {
    return RecordRange.read(store, after + 1, Math.min(current, after + size));
  }
}
