package io.countersign.deploy.node;

import akka.actor.typed.Behavior;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;

/** What a role brings to the guardian: opened before the actor system starts. */
interface NodePart {
  /**
   * The party of this node as an actor. It closes what it was given when it stops.
   *
   * @param outbox where its messages leave
   */
  Behavior<SealedEnvelope> party(Outbox outbox);

  /** Akka's settings that the role needs besides those of every node. */
  default Config settings() {
    return ConfigFactory.empty();
  }

  /** Whether it is known that the ring never had a cluster, so that none need be looked for. */
  default boolean foundsCluster() {
    return false;
  }

  /** The actor system has ended; what has last words says them now. */
  default void ended() {}
}
