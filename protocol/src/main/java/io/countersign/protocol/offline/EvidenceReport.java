package io.countersign.protocol.offline;

import io.countersign.protocol.evidence.AgentKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The {@link Findings} of an evidence file, and what each approver was when they approved.
 *
 * @param approvers by signing device, in the order of {@link Findings.Device#approved}
 * @param cover the batch or grant that they approved, if not the request itself
 */
public record EvidenceReport(
    Findings findings, Map<String, List<Approver>> approvers, Optional<Cover> cover) {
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

  /**
   * A batch or grant.
   *
   * @param kind {@code batch} or {@code grant}
   * @param request the id of its request, in hex
   * @param number the place of this signature in it, from 1 to {@code count}
   * @param notBefore epoch seconds
   * @param notAfter epoch seconds
   */
  public record Cover(
      String kind, String request, int number, int count, long notBefore, long notAfter) {}

  /** Returns the approvers behind one of the signing devices. */
  public List<Approver> approversOf(Findings.Device device) {
    return approvers.getOrDefault(device.name(), List.of());
  }
}
