package io.countersign.deploy.cluster;

import akka.actor.Address;
import akka.actor.setup.Setup;
import akka.actor.typed.ActorSystem;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * State that a node's cluster actors share through the actor system's setup: the ring's
 * configuration, the coordinators that recently answered, and whether this coordinator is active.
 * Thread-safe.
 */
public final class RingSetup extends Setup {
  /** Roles that join the cluster. The addresses of other roles are UDP addresses. */
  private static final Set<Role> CLUSTERED =
      Set.of(Role.COORDINATOR, Role.AGENTS, Role.MESSAGE_SERVER, Role.DEVICE);

  private final Ring ring;
  private volatile Set<Address> confirmers = Set.of();
  private volatile boolean serving;

  public RingSetup(Ring ring) {
    this.ring = ring;
  }

  /** Returns the setup with which the node's actor system was created. */
  public static RingSetup of(ActorSystem<?> system) {
    return system.settings().setup().get(RingSetup.class).orElseThrow();
  }

  Ring ring() {
    return ring;
  }

  /**
   * Returns the coordinators that recently confirmed this node's membership, even if another node
   * reports them unreachable.
   */
  Set<Address> confirmers() {
    return confirmers;
  }

  void setConfirmers(Set<Address> now) {
    confirmers = Set.copyOf(now);
  }

  /** Marks this coordinator as the active one among several. */
  public void serve() {
    serving = true;
  }

  /**
   * Returns true if this coordinator may down members: it is the only one, or it is active and sees
   * a majority. A standby could remove nodes that the active coordinator needs.
   */
  boolean mayDown(Coordinators seen) {
    return seen.all() <= 1 || serving && seen.isMajority();
  }

  /** Returns true if a record moved a node away from the address, and no other node has it now. */
  boolean isVacated(Address address) {
    String there = address.getHost().orElse("") + ":" + address.getPort().orElse(0);
    Ring now = ring.snapshot();
    List<Ring.Party> nodes =
        now.parties().stream().filter(p -> CLUSTERED.contains(p.role())).toList();
    return nodes.stream().noneMatch(p -> p.address().equals(there))
        && nodes.stream()
            .flatMap(p -> now.history(p.name()).stream())
            .anyMatch(p -> p.address().equals(there));
  }

  /** Returns true if the address belongs to a coordinator in force. */
  boolean isCoordinator(Address address) {
    String there = address.getHost().orElse("") + ":" + address.getPort().orElse(0);
    return ring.inForce(Role.COORDINATOR).stream().anyMatch(p -> p.address().equals(there));
  }

  /**
   * Returns a name that is equal for the nodes that one theft would take: those of a site, or of a
   * host. Other nodes on a coordinator's host count singly, as in a local ring, because a thief
   * there has the coordinator too.
   */
  String siteOf(Address address) {
    String host = address.getHost().orElse("") + ":";
    String there = host + address.getPort().orElse(0);
    Ring now = ring.snapshot();
    boolean besideCoordinator =
        now.inForce(Role.COORDINATOR).stream().anyMatch(p -> p.address().startsWith(host));
    return siteWith(now, there::equals)
        .or(() -> siteWith(now, other -> other.startsWith(host)))
        .orElse(besideCoordinator ? there : host);
  }

  private static Optional<String> siteWith(Ring ring, Predicate<String> address) {
    return RingSites.names(ring).stream()
        .filter(site ->
            RingSites.nodes(ring, site).stream()
                .flatMap(node -> ring.party(node).stream())
                .map(Ring.Party::address)
                .anyMatch(address))
        .findFirst();
  }

  /** Returns true if the address belongs to a revoked party, and to no successor. */
  boolean isRevoked(Address address) {
    String there = address.getHost().orElse("") + ":" + address.getPort().orElse(0);
    List<Ring.Party> owners =
        ring.parties().stream()
            .filter(p -> CLUSTERED.contains(p.role()) && p.address().equals(there))
            .toList();
    return !owners.isEmpty() && owners.stream().allMatch(Ring.Party::revoked);
  }
}
