package io.countersign.protocol.evidence;

/**
 * The whole content of a ring's configuration at one sequence number, whichever version of record
 * wrote it.
 */
public record Configuration(RingRecord record, AccessPolicy policy) {

  /** Returns the payload of record 0 with this content: version 1, or 3 if it has a policy. */
  public byte[] firstPayload() {
    return Json.write(policy.equals(AccessPolicy.NONE) ? record : FirstRecordV3.of(this));
  }
}
