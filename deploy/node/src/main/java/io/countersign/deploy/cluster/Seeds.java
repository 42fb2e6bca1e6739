package io.countersign.deploy.cluster;

import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.net.HostRoutes;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Chooses and orders a node's Akka Cluster seed nodes.
 *
 * <p>A ring's only coordinator lists itself first, then all other nodes. So only it can form a
 * cluster, and only if no other node answers within the seed timeout; otherwise it rejoins their
 * cluster. With several coordinators none lists itself, and the lease holder forms the cluster.
 * Other nodes list only coordinators, which avoids all-to-all traffic at start-up, and fall back on
 * their {@link #companions}.
 */
public final class Seeds {
  private static final int CONNECT_MILLIS = 200;

  private Seeds() {}

  /**
   * Returns true if every address refuses a connection. No cluster can exist there, so a
   * coordinator need not wait for the seed timeout. An address that stays silent may hide a member.
   */
  public static boolean allRefuse(List<Endpoint> nodes) {
    return nodes.stream().allMatch(Seeds::refuses);
  }

  private static boolean refuses(Endpoint node) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(HostRoutes.SYSTEM.to(node.host(), node.port()), CONNECT_MILLIS);
      return false;
    } catch (IOException e) {
      return e instanceof ConnectException;
    }
  }

  /** Returns the seed addresses for the named party. */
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
   * Returns the fallback seeds for when a coordinator answers but does not admit this node: all
   * other non-coordinators, starting with the next in the configuration. A node that stopped just
   * before the only coordinator must contact a surviving member, or its old incarnation blocks the
   * coordinator from rejoining. Empty for a coordinator, which already lists every node.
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

  /** Returns the addresses of the unrevoked coordinators, except the named party. */
  static List<Endpoint> otherCoordinators(Ring ring, String self) {
    return ring.inForce(Role.COORDINATOR).stream()
        .filter(party -> !party.name().equals(self))
        .map(party -> Endpoint.parse(party.address()))
        .toList();
  }

  private static void add(
      List<Endpoint> seeds,
      List<Ring.Party> nodes,
      java.util.function.Predicate<Ring.Party> wanted) {
    nodes.stream().filter(wanted).map(p -> Endpoint.parse(p.address())).forEach(seeds::add);
  }
}
