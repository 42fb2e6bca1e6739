package io.countersign.service.internal.node;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import java.util.List;

/**
 * What the ring's record says of the stores that a service's domain has had.
 *
 * @param succeeds true if the service replaces another, or an earlier self
 * @param backups those of all the domain's services, revoked ones included
 * @param minRoot the lowest version of the root key that is not retired
 */
record Lineage(String node, boolean succeeds, List<CopyState> backups, int minRoot) {
  static Lineage of(Ring ring, String node) {
    Services.Domain domain = ring.services().domainOf(node).orElseThrow();
    List<String> all =
        ring.services().nodes().stream()
            .filter(one -> one.domain().equals(domain.name()))
            .map(Services.Node::name)
            .toList();
    return new Lineage(
        node,
        all.stream().anyMatch(ring::revokes)
            || ring.history(node).stream().map(Ring.Party::serial).distinct().count() > 1,
        CopyState.all(ring).stream().filter(copy -> all.contains(copy.party())).toList(),
        DomainRoots.minVersion(ring.services(), domain));
  }

  /** Returns the ids of the backups, oldest first. */
  List<String> ids() {
    return backups.stream().map(CopyState::id).toList();
  }

  List<CopyState> own() {
    return backups.stream().filter(copy -> copy.party().equals(node)).toList();
  }
}
