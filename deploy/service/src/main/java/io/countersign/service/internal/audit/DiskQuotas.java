package io.countersign.service.internal.audit;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one caller from filling the audit log's disk. While space is low, a caller is refused once
 * its entries since then take more than is still free. So each leaves about half to the others, and
 * no caller is limited on a disk with room. Thread-safe.
 */
final class DiskQuotas {
  private static final Logger LOG = LoggerFactory.getLogger(DiskQuotas.class);
  private static final long LOW_BYTES = 1L << 30;

  /** A caller below this is not the cause of a full disk. */
  private static final long LEAST_QUOTA_BYTES = 256 * 1024;

  /** Covers an entry's envelope, and a seal of its own. */
  private static final int OVERHEAD_BYTES = 512;

  private static final int ESCAPE_BYTES = 6;

  private final Map<String, Long> written = new HashMap<>();
  private final Set<String> reported = new HashSet<>();
  private boolean low;
  private long free;

  /** Takes a measurement of the disk, in bytes. */
  synchronized void measured(long usable, long total) {
    free = usable;
    low = usable < Math.min(LOW_BYTES, total / 4);
    if (!low) {
      written.clear();
      reported.clear();
    }
  }

  /** Counts an entry that was written for a caller. */
  synchronized void charge(String caller, Map<String, Object> body) {
    if (low) {
      long bytes = body.toString().chars().mapToLong(DiskQuotas::mostBytesInJson).sum();
      written.merge(caller, OVERHEAD_BYTES + bytes, Long::sum);
    }
  }

  private static long mostBytesInJson(int character) {
    return character < ' ' || character > '~' || character == '"' || character == '\\'
        ? ESCAPE_BYTES
        : 1;
  }

  synchronized boolean isExceededBy(String caller) {
    boolean exceeded = written.getOrDefault(caller, 0L) > Math.max(free, LEAST_QUOTA_BYTES);
    if (exceeded && reported.add(caller)) {
      LOG.warn(
          "calls of {} are refused, because they would fill the audit log's disk: free some space, as with 'countersign service archive-log'",
          caller);
    }
    return exceeded;
  }
}
