package io.countersign.protocol.wire;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogLimits;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.LogUnwritable;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Rollback protection for the ring's configuration (I3): tracks the latest configuration record
 * that the node's log says it applied.
 *
 * <p>A node whose record files were rolled back or replaced, and which would trust a revoked party
 * again, does not start. Nor does one whose {@code node.conf} pins a different ring than at its
 * first start: an attacker who can edit that file still cannot forge the log. Not thread-safe.
 */
public final class RecordMark implements Consumer<LogRecord> {
  private static final long NONE = -1;

  private long sequence = NONE;
  private Octets hash = Octets.EMPTY;

  @Override
  public void accept(LogRecord record) {
    if (record.kind().equals(RecordTaker.KIND) && record.number("sequence") >= sequence) {
      sequence = record.number("sequence");
      hash = Octets.ofHex(record.text("hash"));
    }
  }

  /**
   * Checks the node's configuration records against its log. Logs those that the log lacks, because
   * they were copied in as files or the node crashed between storing and logging them.
   *
   * @throws IllegalArgumentException if the log names a later record than the node has, or a
   *     different one with the same number
   * @throws LogUnwritable if the missing ones cannot be logged
   */
  public void agree(Ring ring, NodeLog log) throws LogUnwritable {
    if (sequence > ring.sequence()) {
      throw new IllegalArgumentException(
          "the log says that record %d of ring %s was applied, but this node has only record %d: copy the missing files of its folder records/ from another node"
              .formatted(sequence, ring.name(), ring.sequence()));
    }
    if (sequence == 0 && !ring.genesis().equals(hash)) {
      throw new IllegalArgumentException(
          "the log says that the ring of this node is the one with hash %s, node.conf pins %s: put back record.sha256 and its file"
              .formatted(hash.hex(), ring.genesis().hex()));
    }
    if (sequence > 0 && !ring.hash(sequence).orElseThrow().equals(hash)) {
      throw new IllegalArgumentException(
          "the log says that record %d of ring %s was the one with hash %s, in the folder records/ is another: copy its files from a node that can be trusted"
              .formatted(sequence, ring.name(), hash.hex()));
    }
    List<LogEntry> missing = new ArrayList<>();
    for (long number = sequence + 1; number <= ring.sequence(); number++) {
      missing.add(RecordTaker.entry(number, ring.hash(number).orElseThrow()));
    }
    for (int from = 0; from < missing.size(); from += LogLimits.BATCH_RECORDS) {
      log.commit(missing.subList(from, Math.min(missing.size(), from + LogLimits.BATCH_RECORDS)));
    }
  }
}
