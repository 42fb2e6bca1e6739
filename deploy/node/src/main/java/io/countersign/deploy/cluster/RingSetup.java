package io.countersign.deploy.cluster;

import akka.actor.Address;
import akka.actor.setup.Setup;
import akka.actor.typed.ActorSystem;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.Set;

/**
 * Gives the cluster of an actor system the ring's record: who is revoked, who coordinates; and
 * keeps which coordinators answered, and whether this one serves. Thread-safe.
 */
public final class RingSetup extends Setup {
  /** Others have addresses too, of datagrams. */
  private static final Set<Role> CLUSTERED =
      Set.of(Role.COORDINATOR, Role.AGENTS, Role.MESSAGE_SERVER, Role.DEVICE);

  private final Ring ring;
  private volatile Set<Address> fellows = Set.of();
  private volatile boolean serving;

  public RingSetup(Ring ring) {
    this.ring = ring;
  }

  /** What a node's system was given. */
  public static RingSetup of(ActorSystem<?> system) {
    return system.settings().setup().get(RingSetup.class).orElseThrow();
  }

  Ring ring() {
    return ring;
  }

  /**
   * Coordinators that said lately that this node and they are members of the same cluster, though
   * some node calls them unreachable.
   */
  Set<Address> fellows() {
    return fellows;
  }

  /** Instead of those that said so before. */
  void setFellows(Set<Address> now) {
    fellows = Set.copyOf(now);
  }

  /** Of several coordinators, this one answers for the ring from now on. */
  public void serve() {
    serving = true;
  }

  /**
   * Whether this coordinator may give members up: a single one always, of several that which
   * serves, while it sees a majority. The others would remove nodes of which it has need.
   */
  boolean mayJudge(Coordinators seen) {
    return seen.all() <= 1 || serving && seen.isMajority();
  }

  /** Whether a party that is revoked had this address. */
  boolean isRevoked(Address address) {
    String there = address.getHost().orElse("") + ":" + address.getPort().orElse(0);
    return ring.parties().stream()
        .anyMatch(p -> p.revoked() && CLUSTERED.contains(p.role()) && p.address().equals(there));
  }
}
