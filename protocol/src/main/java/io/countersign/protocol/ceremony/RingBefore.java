package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import java.util.List;
import java.util.Optional;

/**
 * An excerpt of the current configuration record of a ring to which a ceremony adds keys. Each
 * participant compares it with its own current record.
 *
 * @param sequence that record's sequence number
 * @param hash SHA-256 of its payload, hex; empty for a new ring
 * @param devices the participating devices, in the plan's order
 * @param agents the approvers of the new keys, in the plan's order
 * @param keys the names of the ring's existing keys
 */
public record RingBefore(
    long sequence,
    String hash,
    List<RingRecord.PartyEntry> devices,
    List<RingRecord.AgentEntry> agents,
    List<String> keys) {
  /** No existing ring: the ceremony creates one. */
  public static final RingBefore NONE = new RingBefore(0, "", List.of(), List.of(), List.of());

  public RingBefore {
    devices = List.copyOf(devices);
    agents = List.copyOf(agents);
    keys = List.copyOf(keys);
  }

  /**
   * Returns true if the ring has the quoted record, and the excerpt is also true of its current
   * one. So a later record that changes something else, such as a policy, ends no ceremony.
   */
  public boolean isOf(Ring ring) {
    RingRecord record = ring.record();
    return ring.hash(sequence).filter(quoted -> quoted.hex().equals(hash)).isPresent()
        && record.parties().containsAll(devices)
        && record.agents().containsAll(agents)
        && ring.keys().stream().map(Ring.KeySet::name).toList().equals(keys);
  }

  Optional<RingRecord.PartyEntry> device(String name) {
    return devices.stream().filter(one -> one.name().equals(name)).findFirst();
  }

  Optional<RingRecord.AgentEntry> agent(String name, String device) {
    return agents.stream()
        .filter(one -> one.name().equals(name) && one.device().equals(device))
        .findFirst();
  }
}
