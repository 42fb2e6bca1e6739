package io.countersign.device.internal.admission;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.wire.SealedEnvelope;
import java.util.function.Function;

/**
 * An actor that bounds, in bytes, the mailbox of the actor that decrypts envelopes. It drops what
 * exceeds the {@link InboundBudget}. A bounded Akka mailbox would not do: it counts messages, and
 * would also drop internal ones.
 */
public final class AdmissionFilter {
  private AdmissionFilter() {}

  /**
   * Creates the filter, which spawns the protected actor as its child.
   *
   * @param bytes bytes that may wait
   * @param name name of the child
   * @param behind creates the child, which must release each envelope from the budget
   * @param arrived wraps an envelope in the child's message type
   */
  public static <T> Behavior<SealedEnvelope> before(
      int bytes,
      String name,
      Function<InboundBudget, Behavior<T>> behind,
      Function<SealedEnvelope, T> arrived) {
    return Behaviors.setup(context -> {
      InboundBudget inbound = new InboundBudget(bytes);
      ActorRef<T> inside = context.spawn(behind.apply(inbound), name);
      context.watch(inside);
      return Behaviors.receive(SealedEnvelope.class)
          .onMessage(
              SealedEnvelope.class,
              message -> {
                if (inbound.admit(message)) {
                  inside.tell(arrived.apply(message));
                }
                return Behaviors.same();
              })
          .onSignal(ChildFailed.class, AdmissionFilter::failed)
          .build();
    });
  }

  /** Rethrows a child's failure, so that the parent's watcher sees the original cause. */
  public static <T> Behavior<T> failed(ChildFailed failed) {
    if (failed.cause() instanceof RuntimeException cause) {
      throw cause;
    }
    throw new IllegalStateException("a part of the node failed", failed.cause());
  }
}
