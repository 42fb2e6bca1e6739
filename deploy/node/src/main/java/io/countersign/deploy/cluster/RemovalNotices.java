package io.countersign.deploy.cluster;

import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.remote.RARP;
import akka.remote.UniqueAddress;
import akka.remote.artery.ArteryTransport;
import akka.remote.artery.Association;
import akka.remote.artery.Quarantined;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The rule for believing that a node was removed from the cluster. Any member can send such a
 * notice, though only in its own name ({@link FrameFilter}). So it takes a coordinator, or nodes at
 * two sites: a ring's only coordinator can hear it from no other. Not thread-safe.
 */
final class RemovalNotices {
  private static final int WITNESSES = 2;

  private final Predicate<Address> isCoordinator;
  private final Function<Address, String> siteOf;
  private final Set<String> sites = new HashSet<>();

  /** What to do about a notice. */
  enum Verdict {
    BELIEVE,
    /** One site says so, for the first time. */
    WARN,
    IGNORE
  }

  RemovalNotices(RingSetup ring) {
    this(ring::isCoordinator, ring::siteOf);
  }

  RemovalNotices(Predicate<Address> isCoordinator, Function<Address, String> siteOf) {
    this.siteOf = siteOf;
    this.isCoordinator = isCoordinator;
  }

  /**
   * Sends a notice to an incarnation that this node has quarantined. Akka takes a removed member
   * for dead, and drops its messages without telling it. Uses internal Akka APIs.
   */
  static void sendIfRemoved(ActorSystem system, Address peer, long incarnation) {
    ArteryTransport transport = (ArteryTransport) ((RARP) RARP.get(system)).provider().transport();
    Association known = transport.association(incarnation);
    if (known != null
        && known.remoteAddress().equals(peer)
        && known.associationState().isQuarantined(incarnation)) {
      known.sendControl(
          new Quarantined(transport.localAddress(), new UniqueAddress(peer, incarnation)));
    }
  }

  Verdict from(Address sender) {
    boolean first = sites.add(siteOf.apply(sender));
    if (isCoordinator.test(sender) || sites.size() >= WITNESSES) {
      return Verdict.BELIEVE;
    }
    return first ? Verdict.WARN : Verdict.IGNORE;
  }
}
