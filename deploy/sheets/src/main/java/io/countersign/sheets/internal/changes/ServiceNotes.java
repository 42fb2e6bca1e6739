package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import io.countersign.sheets.internal.Change;
import java.util.ArrayList;
import java.util.List;

/** Works out what the revocation of a domain's last crypto service does to its data. */
final class ServiceNotes {
  private ServiceNotes() {}

  static List<Change> between(Configuration before, Configuration after) {
    List<Change> notes = new ArrayList<>();
    for (Services.Domain domain : before.policy().services().domains()) {
      List<String> was = inForce(before, domain);
      if (!was.isEmpty() && inForce(after, domain).stream().noneMatch(was::contains)) {
        notes.add(revocation(after.policy().services(), domain));
      }
    }
    return notes;
  }

  private static Change revocation(Services services, Services.Domain domain) {
    return new Change(
        "consequence",
        "domain",
        List.of(domain.name()),
        "WARNING: the data of domain %s opens again only with a new service"
            .formatted(domain.name()),
        List.of(
            DomainRoots.isDerived(services, domain)
                ? "keep the store: it alone has imported keys, RSA keys and the keys of releases"
                : "keep the store: it alone has the wrapped root key, so no data opens without it",
            "a backup gives the store with 'countersign backup restore --store-only'"));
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
