package io.countersign.protocol.offline;

import io.countersign.protocol.evidence.AgentKind;
import java.util.List;
import java.util.Map;

/**
 * The {@link Findings} of an evidence file, and what each approver was when they approved.
 *
 * @param approvers by signing device, in the order of {@link Findings.Device#approved}
 */
public record EvidenceReport(Findings findings, Map<String, List<Approver>> approvers) {
  public EvidenceReport {
    approvers = Map.copyOf(approvers);
  }

  /**
   * The signer of one approval.
   *
   * @param device the device that they served: the signing device, or for a local change the device
   *     of the class
   */
  public record Approver(String name, AgentKind kind, String device) {}

  /** Returns the approvers behind one of the signing devices. */
  public List<Approver> approversOf(Findings.Device device) {
    return approvers.getOrDefault(device.name(), List.of());
  }
}
