package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.ReadsUpTo;
import io.countersign.protocol.evidence.internal.Versions;
import java.util.List;

/**
 * The payload of a ring's record in version 2. It states only what changes; everything else is
 * named by the hash of the record before it. Changes that are too long for one signed document are
 * spread over consecutive records, and only the last of those changes the ring.
 *
 * @param v version, 2
 * @param previous SHA-256 of the payload before it, hex
 * @param issued seconds since 1970; in a record that does not complete its changes, the same as in
 *     the record before
 * @param length of the whole JSON text of the {@link RecordDelta}, which is ASCII
 * @param offset where this record's part begins in that text; 0 abandons unfinished changes
 * @param changes this record's part of that text
 */
@ReadsUpTo(RingRecordV2.VERSION)
record RingRecordV2(
    int v,
    String ring,
    long sequence,
    String previous,
    long issued,
    int length,
    int offset,
    String changes) {
  static final int VERSION = 2;

  /** Longest text of changes: more than the public data that one ceremony can make. */
  static final int MAX_LENGTH = Jws.MAX_CHARS;

  RingRecordV2 {
    require(v == VERSION, Versions.unreadable(v, VERSION));
    require(length <= MAX_LENGTH, "its changes have " + length + " bytes, at most " + MAX_LENGTH);
    require(
        offset >= 0 && !changes.isEmpty() && (long) offset + changes.length() <= length,
        "its part of the changes is empty or lies outside their length");
    require(changes.chars().allMatch(c -> c < 0x80), "its changes are not ASCII");
  }

  /** Tells whether this is the last part, with which the changes take effect. */
  boolean completesChanges() {
    return offset + changes.length() == length;
  }

  /** A whole record with this one's place in the chain. */
  RingRecord with(
      List<RingRecord.PartyEntry> parties,
      List<RingRecord.AgentEntry> agents,
      List<RingRecord.KeyEntry> keys,
      List<GuardPolicy> guards) {
    return new RingRecord(
        RingRecord.VERSION, ring, sequence, previous, issued, parties, agents, keys, guards);
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("ring-record", detail);
    }
  }
}
