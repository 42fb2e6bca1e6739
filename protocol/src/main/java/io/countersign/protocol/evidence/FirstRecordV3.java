package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.form.Versions;
import java.util.List;

/** The payload of record 0 from version 3 on: the fields of a {@link RingRecord}, and a policy. */
@ReadsUpTo(Versions.RECORDS)
record FirstRecordV3(
    int v,
    String ring,
    long sequence,
    String previous,
    long issued,
    List<RingRecord.PartyEntry> parties,
    List<RingRecord.AgentEntry> agents,
    List<RingRecord.KeyEntry> keys,
    List<GuardPolicy> guards,
    AccessPolicy policy) {

  static FirstRecordV3 of(Configuration first) {
    return of(first, AccessPolicy.RECORD_VERSION);
  }

  static FirstRecordV3 of(Configuration first, int version) {
    RingRecord record = first.record();
    return new FirstRecordV3(
        version,
        record.ring(),
        record.sequence(),
        record.previous(),
        record.issued(),
        record.parties(),
        record.agents(),
        record.keys(),
        record.guards(),
        first.policy());
  }

  Configuration configuration() {
    return new Configuration(
        new RingRecord(
            RingRecord.VERSION, ring, sequence, previous, issued, parties, agents, keys, guards),
        policy);
  }
}
