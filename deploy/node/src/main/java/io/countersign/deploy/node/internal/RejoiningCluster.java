package io.countersign.deploy.node.internal;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node in the cluster across outages, without restarting its role. Akka lets an actor
 * system join only once, so the cluster member has its own system, which is replaced whenever it
 * ends. The role keeps what it has in memory: unlocked shares, people's answers and their sessions.
 * Messages in between are lost, as in any outage.
 */
public final class RejoiningCluster implements Outbox, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RejoiningCluster.class);
  private static final long SECONDS_BETWEEN_STARTS = 3;

  private final Starter starter;
  private ActorSystem<Void> member;
  private volatile Outbox outbox = (to, message) -> {};
  private volatile @Nullable ActorRef<SealedEnvelope> party;

  /** Starts a new incarnation of the member. */
  @FunctionalInterface
  public interface Starter {
    /**
     * @param party gives the actor that receives this node's messages
     * @throws IOException if the node cannot listen
     */
    ActorSystem<Void> start(Function<Outbox, Behavior<SealedEnvelope>> party) throws IOException;
  }

  /** Starts the first incarnation. */
  public RejoiningCluster(Starter starter) throws IOException {
    this.starter = starter;
    this.member = starter.start(this::forwarder);
  }

  /** Delivers the messages that arrive from now on to the role's actor. */
  public void deliverTo(ActorRef<SealedEnvelope> actor) {
    party = actor;
  }

  @Override
  public void send(String to, SealedEnvelope message) {
    outbox.send(to, message);
  }

  /** Replaces each incarnation that ends, and returns when the role has stopped. */
  public void rejoinUntil(CompletableFuture<?> stopped) {
    while (true) {
      CompletableFuture.anyOf(stopped, member.getWhenTerminated().toCompletableFuture()).join();
      if (stopped.isDone() || isJvmExiting()) {
        stopped.join();
        return;
      }
      try {
        member = starter.start(this::forwarder);
        LOG.info("this node joins the cluster again");
      } catch (IOException | IllegalStateException e) {
        // An outage may also take away the host's address, or the resolver of its name.
        // Artery also refuses to start once the JVM has begun to exit, which stops the role next.
        LOG.warn("{}", e.getMessage());
      }
      stopped.copy().completeOnTimeout(null, SECONDS_BETWEEN_STARTS, TimeUnit.SECONDS).join();
    }
  }

  private boolean isJvmExiting() {
    return CoordinatedShutdown.get(member)
        .getShutdownReason()
        .filter(CoordinatedShutdown.jvmExitReason()::equals)
        .isPresent();
  }

  private Behavior<SealedEnvelope> forwarder(Outbox current) {
    outbox = current;
    return Behaviors.receiveMessage(envelope -> {
      ActorRef<SealedEnvelope> actor = party;
      if (actor != null) {
        actor.tell(envelope);
      }
      return Behaviors.same();
    });
  }

  /** Leaves the cluster, and waits until the port is free. */
  @Override
  public void close() {
    member.terminate();
    member.getWhenTerminated().toCompletableFuture().join();
  }
}
