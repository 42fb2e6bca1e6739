package io.countersign.admin.internal.hosts.site;

import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.hosts.Binding;
import io.countersign.assessment.internal.cures.Rebuilding;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.Site;
import io.countersign.deploy.config.internal.Sites;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Determines for {@code ring rebuild} which nodes a host has lost, and describes the new nodes that
 * replace them.
 */
record LostNodes(Ring ring, List<Ring.Party> nodes) {
  /**
   * Finds a node, and its neighbours that have no configuration here. A device that is named may
   * have one, since its successor gets another directory.
   *
   * @param acting nodes that are installed with keys which no record lists yet
   */
  static LostNodes around(String name, Ring ring, RingFolder folder, Set<String> acting) {
    Ring.Party named = ring.party(PartyChanges.existing(ring, name).name()).orElseThrow();
    if (!Rebuilding.isPossible(ring, named)) {
      throw Names.mistake(
          name
              + " cannot be rebuilt in its place: use 'countersign device replace' for a device, and 'countersign node replace' for a requester");
    }
    List<Ring.Party> here =
        ring.parties().stream()
            .filter(one -> !one.revoked() && !acting.contains(one.name()))
            .filter(one -> Files.exists(folder.node(one.name()).config()))
            .toList();
    if (!here.isEmpty()
        && here.stream().noneMatch(one -> RingHosts.areNeighbours(ring, named, one))
        && !Binding.isLocal(Sites.hostOf(named.address()))) {
      throw Names.mistake(
          "this is the host of %s: run the command on %s"
              .formatted(here.get(0).name(), Sites.hostOf(named.address())));
    }
    if (here.contains(named) && named.role() != Role.DEVICE) {
      throw Names.mistake(
          "%s still has its directory: start it; or, if it is beyond repair, stop it and move %s away"
              .formatted(name, folder.node(name).path()));
    }
    return new LostNodes(
        ring,
        ring.parties().stream()
            .filter(one ->
                Rebuilding.isPossible(ring, one) && RingHosts.areNeighbours(ring, named, one))
            .filter(one -> one.name().equals(name) || !here.contains(one))
            .toList());
  }

  List<String> names() {
    return nodes.stream().map(Ring.Party::name).toList();
  }

  /** Returns the new nodes. A device needs a new name, and a heartbeat source of that name. */
  List<Plan.Seat> seats(Welcome welcome) {
    Map<String, Plan.Seat> byFormer = new LinkedHashMap<>();
    for (Ring.Party node : nodes) {
      String name = node.name();
      if (node.role() == Role.DEVICE) {
        List<Plan.Seat> site =
            Site.parse(Rebuilding.successor(ring, name), node.address(), false).seats();
        byFormer.put(name, site.get(0));
        byFormer.put(name + RingSites.SOURCE_SUFFIX, site.get(1));
      } else {
        byFormer.putIfAbsent(
            name,
            new Plan.Seat(name, node.role().label(), node.address(), secondAddress(node, welcome)));
      }
    }
    return List.copyOf(byFormer.values());
  }

  private String secondAddress(Ring.Party node, Welcome welcome) {
    boolean coordinates = node.role() == Role.COORDINATOR;
    if (!coordinates && ring.guard(node.name()).isEmpty()) {
      return "";
    }
    String known = (coordinates ? welcome.apis() : welcome.guards()).get(node.name());
    if (known == null) {
      throw Names.mistake(
          "the welcome file lacks an address of %s: %s"
              .formatted(
                  node.name(),
                  coordinates
                      ? "write it at a requester that knows this coordinator"
                      : "add --target "
                          + node.name()
                          + "=HOST:PORT, as its heartbeat sources have it"));
    }
    return Moves.port(ring, node.name(), Endpoint.parse(known)).toString();
  }
}
