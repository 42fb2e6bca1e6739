package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The verified public result of a ceremony.
 *
 * @param record configuration record 0, stored as {@code ring.jws}; empty if the ring already
 *     existed
 * @param pin SHA-256 of its payload, for {@code node.conf}; {@link Deal#hash()} if the ring already
 *     existed
 * @param certificates X.509 DER by name: the admin key's self-signed one, and those that it issued
 *     to each device and approver
 * @param further keys added to an existing ring; they take effect once its configuration record
 *     lists them
 */
public record Outcome(
    String record, Octets pin, Map<String, Octets> certificates, List<FurtherKey> further) {
  public Outcome {
    certificates = Collections.unmodifiableMap(new LinkedHashMap<>(certificates));
    further = List.copyOf(further);
  }

  /** Returns true if every added key has its devices' receipts. */
  public boolean isHeld() {
    return further.stream().noneMatch(key -> key.holders().isEmpty());
  }

  /**
   * A key that was dealt for an existing ring.
   *
   * @param record its metadata
   * @param families its public data
   * @param holders its devices' signed receipts, as in {@link
   *     io.countersign.protocol.evidence.RingRecord.KeyEntry}; empty until all have arrived
   * @param agents the names of its approvers
   */
  public record FurtherKey(
      KeyRecord record,
      List<PublicRecordEntry> families,
      List<String> holders,
      List<String> agents) {
    public FurtherKey {
      families = List.copyOf(families);
      holders = List.copyOf(holders);
      agents = List.copyOf(agents);
    }
  }
}
