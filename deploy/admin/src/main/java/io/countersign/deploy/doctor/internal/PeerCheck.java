package io.countersign.deploy.doctor.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.Site;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.net.Network;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that coordinators' hosts can call each other's API, over which the journal is replicated.
 */
record PeerCheck(Network network) {
  /**
   * Returns a note for each other coordinator whose cluster port answers while its API does not.
   * One that is down is left to the ring's findings.
   *
   * @param moved the API addresses that are not the usual ones, by coordinator
   */
  List<Diagnosis> of(Ring ring, String node, Map<String, Endpoint> moved) {
    List<Diagnosis> notes = new ArrayList<>();
    for (Ring.Party peer : ring.inForce(Role.COORDINATOR)) {
      Endpoint cluster = Endpoint.parse(peer.address());
      Endpoint api =
          Moves.port(ring, peer.name(), moved.getOrDefault(peer.name(), Site.usualApi(cluster)));
      if (!peer.name().equals(node) && accepts(cluster) && !accepts(api)) {
        notes.add(
            Diagnoses.of(
                "replication",
                Verdict.NOTE,
                "%s runs, but this host cannot connect to its API at %s: admit this host in the firewall there. If the API is elsewhere, name it in coordinator.peers of node.conf"
                    .formatted(peer.name(), api)));
      }
    }
    return notes;
  }

  /**
   * Returns a fault for each proxy with the address of a coordinator's host. Commands and
   * coordinators call from there without the PROXY header that the API demands of a proxy.
   */
  List<Diagnosis> proxies(Ring ring, Set<InetAddress> proxies) {
    if (proxies.isEmpty()) {
      return List.of();
    }
    return ring.inForce(Role.COORDINATOR).stream()
        .flatMap(coordinator -> addresses(Endpoint.parse(coordinator.address())).stream())
        .filter(proxies::contains)
        .distinct()
        .map(address ->
            Diagnoses.wrong(
                "proxies",
                "coordinator.proxies lists %s, the address of a coordinator's host, so the API refuses commands and coordinators there: let the proxy connect from another address, and list that"
                    .formatted(address.getHostAddress())))
        .toList();
  }

  private boolean accepts(Endpoint at) {
    return addresses(at).stream().anyMatch(address -> network.accepts(address, at.port()));
  }

  private List<InetAddress> addresses(Endpoint at) {
    try {
      return network.addresses(at.host());
    } catch (UnknownHostException e) {
      return List.of();
    }
  }
}
