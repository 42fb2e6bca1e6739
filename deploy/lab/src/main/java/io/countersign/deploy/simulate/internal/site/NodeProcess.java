package io.countersign.deploy.simulate.internal.site;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.wire.SealedEnvelope;
import java.util.function.Consumer;

/**
 * The actor that stands for a node's process: it forwards envelopes to the node and stops when the
 * node does.
 */
final class NodeProcess {
  /** The kill signal, sent by the supervisor or a fault. */
  enum Signal {
    END
  }

  private NodeProcess() {}

  /** Wraps a node; {@code failed} receives the cause if the node fails on its own. */
  static Behavior<Object> of(Behavior<SealedEnvelope> node, Consumer<Throwable> failed) {
    return Behaviors.setup(context -> {
      ActorRef<SealedEnvelope> child = context.spawn(node, "node");
      context.watch(child);
      return Behaviors.receive(Object.class)
          .onMessage(
              SealedEnvelope.class,
              envelope -> {
                child.tell(envelope);
                return Behaviors.same();
              })
          .onMessageEquals(Signal.END, Behaviors::stopped)
          .onSignal(
              ChildFailed.class,
              end -> {
                failed.accept(end.cause());
                return Behaviors.stopped();
              })
          .onSignal(Terminated.class, end -> Behaviors.stopped())
          .build();
    });
  }
}
