package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.form.Versions;
import java.util.List;

/**
 * The payload of a configuration record of version 2 or later, other than record 0. It states only
 * the changes; the preceding record's hash fixes the rest. Changes too long for one signed document
 * span consecutive records, and only the last of these takes effect.
 *
 * @param v version: 2 for a {@link RecordDelta}, 3 to 6 for a {@link ConfigurationDelta}
 * @param previous SHA-256 of the preceding payload, hex
 * @param issued epoch seconds; equal to the preceding record's unless this one completes its
 *     changes
 * @param length of the whole JSON text of the delta, which is ASCII
 * @param offset where this record's part begins in that text; 0 abandons unfinished changes
 * @param changes this record's part of that text
 */
@ReadsUpTo(Versions.RECORDS)
record ChangeRecord(
    int v,
    String ring,
    long sequence,
    String previous,
    long issued,
    int length,
    int offset,
    String changes) {
  static final int VERSION = 2;

  /** Maximum length of a change text. It exceeds the public data of any one ceremony. */
  static final int MAX_LENGTH = Jws.MAX_CHARS;

  ChangeRecord {
    require(v >= VERSION && v <= Versions.RECORDS, Versions.unreadable(v, Versions.RECORDS));
    require(length <= MAX_LENGTH, "its changes have " + length + " bytes, at most " + MAX_LENGTH);
    require(
        offset >= 0 && !changes.isEmpty() && (long) offset + changes.length() <= length,
        "its part of the changes is empty or lies outside their length");
    require(changes.chars().allMatch(c -> c < 0x80), "its changes are not ASCII");
  }

  /** Returns true if this is the last part, with which the changes take effect. */
  boolean completesChanges() {
    return offset + changes.length() == length;
  }

  /** Returns a full record with this one's name, sequence number, previous hash and time. */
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
