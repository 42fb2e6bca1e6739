package io.countersign.deploy.cluster;

import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * In which order a node asks others to join (DESIGN.md "Decided now" 6).
 *
 * <p>A ring's only coordinator lists itself first, then everybody: so it alone may found a cluster,
 * and it does so only when none of the others answers within the seed timeout; where some live, its
 * new life replaces the old one among them. Of several none lists itself: they agree on who founds
 * by their lease ({@code node.Succession}). The others ask coordinators only, so that a start of
 * many nodes is not a storm of each asking each; who reaches one and is not let in also asks its
 * {@link #companions}.
 */
public final class Seeds {
  private Seeds() {}

  /** Addresses for the party of that name. */
  public static List<Endpoint> of(Ring ring, String self) {
    List<Ring.Party> nodes = ring.parties().stream().filter(ring::isInCluster).toList();
    List<Endpoint> seeds = new ArrayList<>();
    if (ring.inForce(Role.COORDINATOR).size() == 1) {
      add(seeds, nodes, p -> p.role() == Role.COORDINATOR && p.name().equals(self));
    }
    add(seeds, nodes, p -> p.role() == Role.COORDINATOR && !p.name().equals(self));
    if (ring.party(self).filter(p -> p.role() == Role.COORDINATOR).isPresent()) {
      add(seeds, nodes, p -> p.role() != Role.COORDINATOR);
    }
    return seeds;
  }

  /**
   * Whom a node asks besides, when a coordinator answers and does not let it in: all others, from
   * the next in the ring's record on. A node that ended just before the only coordinator has to be
   * seen again by somebody, or its old life keeps the coordinator's from being replaced. None for a
   * coordinator, which asks everybody anyway.
   */
  static List<Endpoint> companions(Ring ring, String self) {
    List<Ring.Party> nodes =
        ring.parties().stream()
            .filter(ring::isInCluster)
            .filter(p -> p.role() != Role.COORDINATOR)
            .toList();
    int own = nodes.stream().map(Ring.Party::name).toList().indexOf(self);
    if (own < 0) {
      return List.of();
    }
    return IntStream.range(1, nodes.size())
        .mapToObj(i -> Endpoint.parse(nodes.get((own + i) % nodes.size()).address()))
        .toList();
  }

  private static void add(
      List<Endpoint> seeds,
      List<Ring.Party> nodes,
      java.util.function.Predicate<Ring.Party> wanted) {
    nodes.stream().filter(wanted).map(p -> Endpoint.parse(p.address())).forEach(seeds::add);
  }
}
