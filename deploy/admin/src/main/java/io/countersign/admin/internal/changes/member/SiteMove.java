package io.countersign.admin.internal.changes.member;

import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.Site;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.RingSites;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Computes the new address of each node when a site, which is a signing device with its companion
 * nodes, moves to other hosts. All ports stay.
 */
public final class SiteMove {
  private SiteMove() {}

  /**
   * Returns the addresses by node.
   *
   * @param typed {@code HOST:PORT} for one node; for a site {@code HOST}, or {@code HOST,HOST} if
   *     its device is alone on the second
   */
  public static Map<String, Endpoint> addresses(Ring ring, String name, String typed) {
    PartyChanges.existing(ring, name);
    if (!RingSites.isSite(ring, name) || typed.matches("(\\[.*]|[^:]*):[0-9]+")) {
      return Map.of(name, JoinRequest.endpoint(typed));
    }
    Site site = Site.parse(name, typed, false);
    List<String> former = core(ring, name).map(node -> at(ring, node).host()).distinct().toList();
    if (site.hosts().size() != former.size() || site.port().isPresent()) {
      throw Names.mistake(
          "site %s is at %s: give as many hosts, in that order and without ports"
              .formatted(name, String.join(",", former)));
    }
    Map<String, Endpoint> addresses = new LinkedHashMap<>();
    for (Ring.Party node : ring.parties()) {
      if (!node.revoked() && !node.address().isEmpty() && belongs(ring, name, node.name())) {
        Endpoint was = at(ring, node.name());
        addresses.put(
            node.name(),
            new Endpoint(site.hosts().get(Math.max(0, former.indexOf(was.host()))), was.port()));
      }
    }
    return Collections.unmodifiableMap(addresses);
  }

  /**
   * Returns true for a node on a host that only this site uses, and for the site's own nodes,
   * unless they have moved away from it.
   */
  private static boolean belongs(Ring ring, String site, String node) {
    String host = at(ring, node).host();
    if (RingSites.nodes(ring, site).contains(node)) {
      return !RingSites.hasMovedAway(ring, site, node);
    }
    return RingSites.names(ring).stream()
        .filter(other -> core(ring, other).anyMatch(one -> at(ring, one).host().equals(host)))
        .toList()
        .equals(List.of(site));
  }

  /** Returns a site's device and any message server, whose hosts are the site's. */
  private static Stream<String> core(Ring ring, String site) {
    return Stream.concat(
        ring.messageServerOf(site).map(Ring.Party::name).stream(), Stream.of(site));
  }

  private static Endpoint at(Ring ring, String node) {
    return Endpoint.parse(ring.party(node).orElseThrow().address());
  }
}
