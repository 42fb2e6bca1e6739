package io.countersign.agent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.wire.SealedEnvelope;

/**
 * The parent actor of an {@link AgentNode}, which drops envelopes that exceed the inbound budget.
 */
final class InboundGate {
  /** The most bytes of envelopes that may wait for the node and its agents. */
  static final int MAX_BYTES = 16 * 1024 * 1024;

  private InboundGate() {}

  /** Returns an actor that spawns the node, forwards admitted envelopes and fails when it does. */
  static Behavior<SealedEnvelope> create(InboundBudget budget, Behavior<AgentNode.Message> node) {
    return Behaviors.setup(context -> {
      ActorRef<AgentNode.Message> child = context.spawn(node, "node");
      context.watch(child);
      return Behaviors.receive(SealedEnvelope.class)
          .onMessage(
              SealedEnvelope.class,
              envelope -> {
                if (budget.admit(envelope)) {
                  child.tell(new AgentNode.FromWire(envelope, () -> budget.release(envelope)));
                }
                return Behaviors.same();
              })
          .onSignal(ChildFailed.class, InboundGate::fail)
          .build();
    });
  }

  private static Behavior<SealedEnvelope> fail(ChildFailed failed) {
    if (failed.cause() instanceof RuntimeException cause) {
      throw cause;
    }
    throw new IllegalStateException("the approvers' node failed", failed.cause());
  }
}
