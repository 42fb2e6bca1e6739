package io.countersign.deploy.simulate;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.wire.SealedEnvelope;
import java.util.function.Consumer;

/** The process of a node: hands over what arrives, and ends with its node. */
final class NodeProcess {
  /** The supervisor, or a fault, ends it. */
  enum Signal {
    END
  }

  private NodeProcess() {}

  /**
   * @param failed is told what the node ended by, if it ended by itself
   */
  static Behavior<Object> of(Behavior<SealedEnvelope> node, Consumer<Throwable> failed) {
    return Behaviors.setup(
        context -> {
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
