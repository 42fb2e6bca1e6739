package io.countersign.admin.internal.incidents.pause;

import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.pause.Pause;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Warns, when signing is paused, about the requesters that can still revoke certificates or OpenPGP
 * keys without a person's approval: a pause does not stop revocations. It reads only the ring's
 * configuration, and assumes that every requester has a grant (an approval in advance), because a
 * coordinator could hide one.
 */
final class Revokers {
  private Revokers() {}

  /** Returns a warning with a command for each requester, or no line if there is none. */
  static List<String> lines(Ring ring, Pause pause) {
    if (pause.scope().equals(Pause.REQUESTER)) {
      return List.of();
    }
    Roster roster = Roster.of(ring.configuration());
    Map<String, List<String>> keys = new TreeMap<>();
    for (Ring.KeySet key :
        Acknowledgements.keys(ring, pause)
            .filter(candidate -> canRevokeUnattended(ring, roster, candidate))
            .toList()) {
      roster
          .requesters(key.name())
          .forEach(requester ->
              keys.computeIfAbsent(requester.name(), name -> new ArrayList<>()).add(key.name()));
    }
    List<String> lines = new ArrayList<>();
    if (!keys.isEmpty()) {
      lines.add(
          "Revocations go on, and are final. With a grant or machines' approval, these requesters need no person to revoke certificates or OpenPGP keys. An administrator stops each with:");
    }
    keys.forEach((name, own) ->
        lines.add(
            "  for key %s: countersign pause --requester %s"
                .formatted(String.join(", ", own), name)));
    return List.copyOf(lines);
  }

  /**
   * Returns the warning for a pause that an operator sets on one device; its advice needs no
   * coordinator.
   */
  static List<String> atSite(Ring ring, String device) {
    Roster roster = Roster.of(ring.configuration());
    List<String> keys =
        ring.keysOf(device).stream()
            .filter(key -> !key.deleted() && !key.name().equals(RingRecord.SWA))
            .filter(key ->
                canRevokeUnattended(ring, roster, key) && !roster.requesters(key.name()).isEmpty())
            .map(Ring.KeySet::name)
            .toList();
    return keys.isEmpty()
        ? List.of()
        : List.of(
            "Revocations go on, and are final. With a grant or machines' approval, a requester of key %s needs no person to revoke certificates or OpenPGP keys. If one may be stolen, stop %s, or cut the stolen host off the network."
                .formatted(String.join(", ", keys), device));
  }

  /**
   * Returns true if a key can sign a revocation without a person. A grant can cover CRLs and OCSP
   * responses, but no OpenPGP revocation, so a key for documents counts only if machines' approvals
   * suffice.
   */
  private static boolean canRevokeUnattended(Ring ring, Roster roster, Ring.KeySet key) {
    KeyRecord record = key.record();
    List<RingRecord.AgentEntry> machines =
        roster.able(key.name()).stream()
            .filter(agent -> ring.policy().kind(agent.name()) == AgentKind.MACHINE)
            .toList();
    long devicesApprovedByMachines =
        roster.devices(record).stream()
            .filter(device -> roster.at(device, machines) >= ring.quorum(key, device))
            .count();
    boolean machinesSuffice = devicesApprovedByMachines >= record.threshold();
    boolean revokesCertificates =
        record.purposes().contains(RequestKind.CRL.purpose())
            || record.purposes().contains(RequestKind.OCSP.purpose());
    boolean signsDocuments = record.purposes().contains(RequestKind.DOCUMENT.purpose());
    return revokesCertificates || (signsDocuments && machinesSuffice);
  }
}
