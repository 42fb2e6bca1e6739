package io.countersign.assessment.internal.facts;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.util.Comparator;
import java.util.List;

/**
 * Tells from a ring's record whether it has sites, and which of its nodes share a host. A site is
 * one operator's signing device with its companion nodes.
 */
public final class RingHosts {
  private RingHosts() {}

  /** Returns true if the ring consists of sites. */
  public static boolean hasSites(Ring ring) {
    return !RingSites.names(ring).isEmpty();
  }

  /** Returns true if two nodes share a host. Two sites with the same host name do not. */
  public static boolean areNeighbours(Ring ring, Ring.Party one, Ring.Party other) {
    return host(one).equalsIgnoreCase(host(other))
        && RingSites.names(ring).stream()
                .map(site -> RingSites.nodes(ring, site))
                .filter(nodes -> nodes.contains(one.name()) || nodes.contains(other.name()))
                .count()
            < 2;
  }

  /** Returns a node and the unrevoked nodes on its host, a device first. */
  public static List<String> neighbours(Ring ring, String node) {
    Ring.Party own = ring.party(node).orElseThrow();
    return ring.parties().stream()
        .filter(one ->
            one.name().equals(node)
                || (!one.revoked()
                    && one.role() != Role.REQUESTER
                    && areNeighbours(ring, own, one)))
        .sorted(Comparator.comparing(one -> one.role() != Role.DEVICE))
        .map(Ring.Party::name)
        .toList();
  }

  /** Returns the address of a node without its port. */
  public static String host(Ring.Party node) {
    return node.address().replaceFirst(":[0-9]+$", "");
  }
}
