package io.countersign.deploy.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.countersign.deploy.cluster.ClusterSettings;
import io.countersign.deploy.cluster.Parcel;
import io.countersign.deploy.cluster.Post;
import io.countersign.deploy.cluster.Presence;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.link.LinkServer;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.SealedEnvelope;
import java.util.List;

/** How the party of a node hears of others and speaks to them. */
interface Surroundings {
  /**
   * Starts the party and makes it reachable. The guardian watches it, and what carries its
   * messages.
   *
   * @param rejoin ends this process so that its supervisor starts it again
   */
  void admit(ActorContext<Void> guardian, NodePart part, Runnable rejoin);

  /**
   * A node of the cluster: the post, and the watch for a coordinator in another cluster.
   *
   * @param coordinators addresses of the ring's coordinators other than this node
   */
  static Surroundings cluster(
      String name, ClusterSettings settings, Ring ring, List<Endpoint> coordinators) {
    return (guardian, part, rejoin) -> {
      ActorRef<Post.Message> post =
          guardian.spawn(Post.create(name, settings.addresses(ring)), "post");
      guardian.watch(post);
      ActorRef<Parcel> party =
          guardian.spawn(Post.addressee(post, part.party(Post.outbox(post))), Post.PARTY);
      guardian.watch(party);
      guardian.spawn(Presence.create(settings, ring, name, coordinators, rejoin), "presence");
    };
  }

  /** A device behind its message server, which alone it hears (M8). */
  static Surroundings link(LinkServer link, Endpoint listen) {
    return (guardian, part, rejoin) -> {
      ActorRef<SealedEnvelope> party = guardian.spawn(part.party(link), Post.PARTY);
      guardian.watch(party);
      guardian.watch(guardian.spawn(LinkBinding.create(link, listen, party), "link"));
    };
  }
}
