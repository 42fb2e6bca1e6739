package io.countersign.deploy.cluster;

import static scala.jdk.javaapi.CollectionConverters.asJava;

import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.cluster.Cluster;
import akka.cluster.Gossip;
import akka.cluster.GossipEnvelope;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import akka.remote.RARP;
import akka.remote.artery.ArteryTransport;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The check of gossip that removes or demotes a member.
 *
 * <p>It is believed from that member, from a coordinator or from two sites. Any single node is
 * believed if this node finds the member restarted or silent: a ring's only coordinator rejoins
 * through a node that downs its previous incarnation. Rejecting honest gossip only delays it,
 * because Akka repeats gossip until every member has seen it. Used by one thread at a time.
 */
final class GossipFilter {
  private static final Logger LOG = LoggerFactory.getLogger(GossipFilter.class);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

  /** The time for which an unanswered probe counts. */
  private static final Duration SILENCE_VALIDITY = Duration.ofSeconds(10);

  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  /** The states of a member that stays, in the order in which it passes them. */
  private static final List<MemberStatus> PRESENT =
      List.of(MemberStatus.joining(), MemberStatus.weaklyUp(), MemberStatus.up());

  private final ActorSystem system;
  private final RingSetup ring;
  private final Map<UniqueAddress, Claim> claims = new HashMap<>();

  GossipFilter(ActorSystem system, RingSetup ring) {
    this.system = system;
    this.ring = ring;
  }

  /**
   * Returns true if Akka may process the gossip.
   *
   * @param envelope whose sender {@link MembershipFilter} has authenticated
   * @param local this node's membership state
   * @param retry offers the gossip again; called from any thread
   */
  boolean accepts(GossipEnvelope envelope, Gossip local, Runnable retry) {
    claims.keySet().removeIf(node -> !local.hasMember(node));
    Address sender = envelope.from().address();
    if (!local.hasMember(envelope.from())) {
      return true; // Akka ignores it.
    }
    List<UniqueAddress> demoted;
    try {
      demoted = demoted(local, envelope.gossip());
    } catch (RuntimeException e) {
      // Akka decodes gossip lazily, and a failure in its membership actor stops the node.
      LOG.debug("{} sent malformed gossip", sender, e);
      return false;
    }
    boolean believed = true;
    for (UniqueAddress node : demoted) {
      if (!node.address().equals(sender)) {
        believed &= claims.computeIfAbsent(node, Claim::new).isConfirmed(sender, retry);
      }
    }
    return believed;
  }

  /** Returns the present members that would lose their place, state or roles. */
  static List<UniqueAddress> demoted(Gossip local, Gossip remote) {
    // Newer gossip replaces the local state, concurrent gossip is merged, any other is not used.
    boolean newer = remote.version().$greater(local.version());
    if (!newer && !remote.version().$less$greater(local.version())) {
      return List.of();
    }
    return asJava(local.members()).stream()
        .filter(member -> PRESENT.contains(member.status()) && isDemoted(member, remote, newer))
        .map(Member::uniqueAddress)
        .toList();
  }

  private static boolean isDemoted(Member member, Gossip remote, boolean newer) {
    UniqueAddress node = member.uniqueAddress();
    if (remote.tombstones().contains(node)) {
      return true;
    }
    if (!remote.hasMember(node)) {
      return newer;
    }
    Member told = remote.member(node);
    return !told.getRoles().equals(member.getRoles())
        || !PRESENT.contains(told.status())
        || (newer && PRESENT.indexOf(told.status()) < PRESENT.indexOf(member.status()));
  }

  /** The evidence that one member is gone. Times are readings of {@link System#nanoTime}. */
  private final class Claim {
    private final UniqueAddress node;
    private final RemovalNotices notices = new RemovalNotices(ring);
    private long nextWarning = System.nanoTime() + WARNING_INTERVAL.toNanos();
    private volatile long silentUntil = System.nanoTime();
    private volatile boolean probing;

    Claim(UniqueAddress node) {
      this.node = node;
    }

    boolean isConfirmed(Address sender, Runnable retry) {
      if (notices.from(sender) == RemovalNotices.Verdict.BELIEVE) {
        return true;
      }
      long now = System.nanoTime();
      if (!node.address().equals(Cluster.get(system).selfAddress())) {
        if (silentUntil - now > 0 || hasRestarted()) {
          return true;
        }
        probe(retry);
      }
      if (now - nextWarning >= 0) {
        nextWarning = now + WARNING_INTERVAL.toNanos();
        LOG.warn(
            "only {} says that {} is no longer a member: inspect the former, or revoke it",
            sender,
            node.address());
      }
      return false;
    }

    /** Returns true if the last handshake with the member's address named another incarnation. */
    private boolean hasRestarted() {
      ArteryTransport transport =
          (ArteryTransport) ((RARP) RARP.get(system)).provider().transport();
      var known = transport.association(node.address()).associationState().uniqueRemoteAddress();
      return known.isDefined() && known.get().uid() != node.longUid();
    }

    private void probe(Runnable retry) {
      if (probing) {
        return;
      }
      probing = true;
      CompletionStage<?> _ =
          system
              .actorSelection(node.address() + ClusterSettings.PRESENCE_PATH)
              .resolveOne(PROBE_TIMEOUT)
              .whenComplete((found, failure) -> {
                if (found == null) {
                  silentUntil = System.nanoTime() + SILENCE_VALIDITY.toNanos();
                  retry.run();
                }
                probing = false;
              });
    }
  }
}
