package io.countersign.coordinator.internal.node;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.RecordBacklog;
import io.countersign.protocol.internal.node.RecordRange;
import io.countersign.protocol.wire.DeviceProtocol;
import java.util.List;
import java.util.Optional;

/**
 * Tracks the fetching of configuration records from one device that claims to be ahead of this
 * coordinator. Holds the pending question and the last answer, unverified. An unrequested answer is
 * dropped, so that a device cannot keep the coordinator busy. Not thread-safe.
 */
final class DeviceAhead {

  private final String name;
  private final Ring ring;
  private final RecordBacklog backlog;
  private long claimed;
  private long wanted;
  private boolean awaitsOne;
  private boolean awaitsRange;

  DeviceAhead(String name, Ring ring) {
    this.name = name;
    this.ring = ring;
    this.backlog = new RecordBacklog(ring);
  }

  String name() {
    return name;
  }

  void claims(long sequence) {
    claimed = sequence;
  }

  /** Returns true if the device is in force, and claims a record after this one. */
  boolean isPast(long sequence) {
    return claimed > sequence && ring.party(name).filter(party -> !party.revoked()).isPresent();
  }

  /**
   * Returns the question for the records after the current one. A repeated question is for one
   * record, so that a slow link or a full disk does not cause the same megabyte again and again.
   */
  SecureChannel.Message ask() {
    boolean repeated = wanted == ring.sequence() + 1;
    wanted = ring.sequence() + 1;
    awaitsOne = true;
    if (repeated) {
      return new SecureChannel.Send(name, new DeviceProtocol.AskRecord(wanted));
    }
    awaitsRange = true;
    return new SecureChannel.Send(name, DeviceProtocol.enclose(new RecordRange.AskRecords(wanted)));
  }

  /** Keeps an answer, and returns false if it was not awaited. */
  boolean answered(String record) {
    if (!awaitsOne) {
      return false;
    }
    awaitsOne = false;
    backlog.replace(name, wanted, List.of(record));
    return true;
  }

  /** Keeps a range of records, and returns false if it was not awaited or is too long. */
  boolean answered(DeviceProtocol.NextRecords range) {
    if (!awaitsRange || range.records().size() > RecordRange.MAX_RECORDS) {
      return false;
    }
    awaitsOne = false;
    awaitsRange = false;
    backlog.replace(name, range.first(), range.records());
    return true;
  }

  /** Returns the successor of the current record, if the last answer has it. */
  Optional<String> next() {
    return backlog.next().map(RecordBacklog.Entry::record);
  }

  void discardAnswer() {
    backlog.replace(name, 0, List.of());
  }
}
