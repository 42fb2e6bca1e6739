package io.countersign.sheets.internal.changes;

import io.countersign.assessment.internal.facts.SampleRequest;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Computes whether a key can sign under a configuration, and whether it has a spare device and a
 * spare approver. {@link Costs} compares the answers before and after a change, to warn approvers.
 */
final class Reserves {
  private final Configuration content;
  private final KeyRecord key;
  private final Roster roster;
  private final List<SampleRequest> requests;
  private final Map<String, List<String>> approvers;

  Reserves(Ring ring, Configuration content, String name) {
    this.content = content;
    this.key = content.key(name).orElseThrow();
    this.roster = Roster.of(content);
    this.requests = SampleRequest.of(content, ring.formatVersion(), key);
    this.approvers =
        roster.able(name).stream()
            .collect(
                Collectors.groupingBy(
                    RingRecord.AgentEntry::device,
                    Collectors.mapping(RingRecord.AgentEntry::name, Collectors.toList())));
  }

  boolean hasRequester() {
    return !requests.isEmpty();
  }

  /** Returns true if some requester has a quorum at t devices. */
  boolean signs() {
    return has(0, 0, any -> true);
  }

  boolean hasSpareDevice() {
    return has(1, 0, any -> true);
  }

  /** Returns true if the key signs without any one approver or holder of a role. */
  boolean hasSpareApprover() {
    return has(0, 1, any -> true)
        || content.record().cards().keySet().stream()
            .allMatch(absent -> has(0, 0, name -> !name.equals(absent)));
  }

  private boolean has(int spareDevices, int spareApprovers, Predicate<String> present) {
    return requests.stream()
        .anyMatch(request ->
            roster.devices(key).stream()
                    .filter(device -> spare(request, device, present) >= spareApprovers)
                    .count()
                >= key.threshold() + spareDevices);
  }

  private int spare(SampleRequest request, String device, Predicate<String> present) {
    return request.count(roster, approvers.getOrDefault(device, List.of()), present)
        - content.quorum(key, device);
  }
}
