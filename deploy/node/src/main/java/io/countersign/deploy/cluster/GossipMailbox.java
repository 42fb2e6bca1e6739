package io.countersign.deploy.cluster;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Dropped;
import akka.actor.LocalActorRef;
import akka.cluster.ClusterCoreDaemon;
import akka.cluster.Gossip;
import akka.cluster.GossipEnvelope;
import akka.cluster.InternalClusterAction;
import akka.cluster.MemberStatus;
import akka.dispatch.Envelope;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.ProducesMessageQueue;
import akka.dispatch.UnboundedMailbox;
import com.typesafe.config.Config;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * The mailbox of Akka's membership actor, which drops the gossip that {@link GossipFilter} rejects.
 * While all members agree, it also skips most of the node's own rounds of gossip: a change is
 * spread at the full rate by the members that know of it.
 *
 * <p>What gossip does depends on the state that it meets, and only here, between two messages, is
 * that state known. {@link FrameFilter} could also only close the connection, although honest nodes
 * relay unconfirmed gossip too. Uses internal Akka APIs, as the public ones omit the vector clock.
 */
final class GossipMailbox
    implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {
  /** Called by Akka. */
  GossipMailbox(ActorSystem.Settings unusedSettings, Config unusedConfig) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return system
        .get()
        .settings()
        .setup()
        .get(RingSetup.class)
        .<MessageQueue>map(ring -> new Filtered((LocalActorRef) owner.get(), system.get(), ring))
        .orElseGet(UnboundedMailbox.MessageQueue::new);
  }

  private static final class Filtered extends UnboundedMailbox.MessageQueue {
    private static final long serialVersionUID = 1;
    private static final int TICKS_PER_SETTLED_GOSSIP = 10;

    private final transient LocalActorRef owner;
    private final transient ActorSystem system;
    private final transient GossipFilter filter;
    private long settledTicks;

    Filtered(LocalActorRef owner, ActorSystem system, RingSetup ring) {
      this.owner = owner;
      this.system = system;
      this.filter = new GossipFilter(system, ring);
    }

    @Override
    public @Nullable Envelope dequeue() {
      Envelope next = poll();
      while (next != null && !passes(next)) {
        if (next.message() instanceof GossipEnvelope) {
          system
              .eventStream()
              .publish(new Dropped(next.message(), "unconfirmed gossip", next.sender(), owner));
        }
        next = poll();
      }
      return next;
    }

    private boolean passes(Envelope envelope) {
      if (envelope.message() instanceof GossipEnvelope gossip
          && owner.underlying().actor() instanceof ClusterCoreDaemon daemon) {
        return filter.accepts(
            gossip, daemon.latestGossip(), () -> owner.tell(gossip, envelope.sender()));
      }
      if (envelope.message() instanceof InternalClusterAction.GossipTick$
          && owner.underlying().actor() instanceof ClusterCoreDaemon daemon) {
        return !isSettled(daemon.latestGossip()) || ++settledTicks % TICKS_PER_SETTLED_GOSSIP == 0;
      }
      return true;
    }

    /** Returns true if all members are up, reachable, and have seen this state. */
    private static boolean isSettled(Gossip state) {
      return state.overview().reachability().isAllReachable()
          && state
              .members()
              .forall(member ->
                  member.status().equals(MemberStatus.up())
                      && state.seenByNode(member.uniqueAddress()));
    }
  }
}
