package io.countersign.protocol.ceremony;

import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.util.Collection;
import java.util.List;

/**
 * The metadata that is encrypted together with a share: its key, size, other holders and approvers.
 * The device derives the same from the plan and rejects a share whose description differs.
 *
 * @param index the device's index in this key, from 1
 * @param total the number of devices that hold a share
 * @param holders their names, by index
 * @param agents this device's approvers for the key
 * @param quorum the number of them that must approve
 */
public record ShareDescription(
    String key,
    String purpose,
    int index,
    int threshold,
    int total,
    List<Part> parts,
    List<String> holders,
    List<String> agents,
    int quorum) {

  /**
   * The size of the share in one family.
   *
   * @param rows the number of integers
   * @param octets the length of each in bytes
   */
  public record Part(String family, String keyId, int rows, int octets) {}

  public ShareDescription {
    parts = List.copyOf(parts);
    holders = List.copyOf(holders);
    agents = List.copyOf(agents);
  }

  /**
   * Derives a device's description from the plan.
   *
   * @param records the key's public data, in the order of {@link
   *     io.countersign.protocol.thresholdrsa.Family}
   * @param index the device's index in the key
   */
  public static ShareDescription of(
      Plan plan, PlanKey key, Collection<PublicRecord> records, int index) {
    String device = key.devices().get(index - 1);
    return new ShareDescription(
        key.name(),
        key.purpose(),
        index,
        key.threshold(),
        key.devices().size(),
        records.stream()
            .map(record ->
                new Part(
                    record.family().label(),
                    record.keyId().toString(),
                    record.phf().size(),
                    record.modulusOctets()))
            .toList(),
        key.devices(),
        plan.agentsOf(device, key.name()).stream().map(Plan.Agent::name).toList(),
        key.quorums().getOrDefault(device, 0));
  }
}
