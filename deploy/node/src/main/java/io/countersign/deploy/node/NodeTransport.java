package io.countersign.deploy.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.countersign.deploy.cluster.ClusterSettings;
import io.countersign.deploy.cluster.Parcel;
import io.countersign.deploy.cluster.Post;
import io.countersign.deploy.cluster.Presence;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.link.LinkServer;
import io.countersign.deploy.node.internal.RejoiningCluster;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.SealedEnvelope;
import java.util.List;

/** The transport between a node's role actor and other nodes: the cluster or a direct link. */
interface NodeTransport {
  /**
   * Starts the role's actor and its transport as watched children of the guardian.
   *
   * @param rejoin stops the guardian's actor system, so that a new one joins
   */
  void admit(ActorContext<Void> guardian, NodePart part, Runnable rejoin);

  /**
   * Returns the transport of a cluster member: message delivery and the membership monitor.
   *
   * @param coordinators addresses of the ring's coordinators other than this node
   */
  static NodeTransport cluster(
      String name, ClusterSettings settings, Ring ring, List<Endpoint> coordinators) {
    return (guardian, part, rejoin) -> {
      ActorRef<Post.Message> post = guardian.spawn(Post.create(name, settings, ring), "post");
      guardian.watch(post);
      ActorRef<Parcel> party =
          guardian.spawn(Post.addressee(post, part.party(Post.outbox(post))), Post.PARTY);
      guardian.watch(party);
      guardian.spawn(Presence.create(settings, ring, name, coordinators, rejoin), "presence");
    };
  }

  /** Returns the transport of a role whose cluster member is another actor system. */
  static NodeTransport through(RejoiningCluster cluster, MemberCrashes crashes) {
    return (guardian, part, rejoin) -> {
      ActorRef<SealedEnvelope> party = guardian.spawn(part.party(cluster), Post.PARTY);
      guardian.watch(party);
      cluster.deliverTo(party);
      guardian.watch(guardian.spawn(crashes.alarm(), "cluster"));
    };
  }

  /** Returns the transport of a device that talks only to its message server. */
  static NodeTransport link(LinkServer link, Endpoint listen) {
    return (guardian, part, rejoin) -> {
      ActorRef<SealedEnvelope> party = guardian.spawn(part.party(link), Post.PARTY);
      guardian.watch(party);
      guardian.watch(guardian.spawn(LinkBinding.create(link, listen, party), "link"));
    };
  }
}
