package io.countersign.protocol.evidence;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The whole content of a ring's configuration at one sequence number, whichever version of record
 * wrote it.
 */
public record Configuration(RingRecord record, AccessPolicy policy) {

  /** Returns the payload of record 0 with this content: version 1, or 3 if it has a policy. */
  public byte[] firstPayload() {
    return Json.write(policy.equals(AccessPolicy.NONE) ? record : FirstRecordV3.of(this));
  }

  /** Returns the payload of record 0 with this content, in version 3 or 5. */
  public byte[] firstPayload(int version) {
    return Json.write(FirstRecordV3.of(this, version));
  }

  /** Returns true if both are equal apart from sequence number, previous hash and time. */
  public boolean hasSameContent(Configuration other) {
    return record.parties().equals(other.record.parties())
        && Arrays.equals(record.agents().toArray(), other.record.agents().toArray())
        && record.keys().equals(other.record.keys())
        && record.guards().equals(other.record.guards())
        && policy.equals(other.policy);
  }

  /** Returns the metadata of the undeleted keys, without verifying its signatures. */
  public List<KeyRecord> keyRecords() {
    return undeleted().toList();
  }

  private Stream<KeyRecord> undeleted() {
    return record.keys().stream()
        .filter(entry -> !entry.deleted())
        .map(RingRecord.KeyEntry::metadata);
  }

  /** Returns the metadata of an undeleted key. */
  public Optional<KeyRecord> key(String name) {
    return undeleted().filter(key -> key.name().equals(name)).findFirst();
  }

  /** Returns the approvals that a device needs for a key: the policy's number, else the key's. */
  public int quorum(KeyRecord key, String device) {
    int dealt = key.quorums().getOrDefault(device, Integer.MAX_VALUE);
    return policy.key(key.name()).map(k -> k.quorums().getOrDefault(device, dealt)).orElse(dealt);
  }
}
