package io.countersign.deploy.review.internal;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Services;
import java.util.ArrayList;
import java.util.List;

/** Works out what the revocation of a crypto service does to the keys of its domain. */
final class ServiceNotes {
  private ServiceNotes() {}

  static List<Change> between(Configuration before, Configuration after) {
    List<Change> notes = new ArrayList<>();
    for (Services.Domain domain : before.policy().services().domains()) {
      List<String> was = inForce(before, domain);
      List<String> staying = inForce(after, domain).stream().filter(was::contains).toList();
      if (staying.size() < was.size()) {
        notes.add(revocation(domain.name(), staying));
      }
    }
    return notes;
  }

  /** A service that joins in the same record does not help: nobody can give it the root key. */
  private static Change revocation(String domain, List<String> staying) {
    String text = "WARNING: the data keys of domain %s are then lost for good".formatted(domain);
    if (!staying.isEmpty()) {
      text += ", unless one of these has been unsealed before: " + String.join(", ", staying);
    }
    return new Change(
        "consequence",
        "domain",
        List.of(domain),
        text,
        List.of(
            "data that they encrypted never opens again, even with a backup of the store",
            "for a lost machine, use 'countersign admin replace-node' instead"));
  }

  private static List<String> inForce(Configuration content, Services.Domain domain) {
    List<Services.Node> nodes = content.policy().services().nodes();
    return content.record().parties().stream()
        .filter(party -> !party.revoked())
        .map(RingRecord.PartyEntry::name)
        .filter(name -> nodes.contains(new Services.Node(name, domain.name())))
        .toList();
  }
}
