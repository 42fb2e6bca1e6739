package io.countersign.agent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.wire.SealedEnvelope;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The bound on the bytes of envelopes that wait for an {@link AgentNode}. Opening an envelope costs
 * more than sending one, so any member could otherwise fill the heap. Excess envelopes are dropped
 * unopened and counted; the coordinator asks again. Thread-safe.
 */
final class InboundGate {
  static final int MAX_BYTES = 16 * 1024 * 1024;

  /** The cost of an envelope's objects and of its place in the mailbox. */
  private static final int OVERHEAD = 1024;

  private final AtomicLong waiting = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();

  /** An actor that forwards envelopes to the node, its child, and fails as the node does. */
  Behavior<SealedEnvelope> inFrontOf(Behavior<AgentNode.Message> node) {
    return Behaviors.setup(
        context -> {
          ActorRef<AgentNode.Message> child = context.spawn(node, "node");
          context.watch(child);
          return Behaviors.receive(SealedEnvelope.class)
              .onMessage(
                  SealedEnvelope.class,
                  envelope -> {
                    if (admit(envelope)) {
                      child.tell(new AgentNode.FromWire(envelope, () -> release(envelope)));
                    }
                    return Behaviors.same();
                  })
              .onSignal(ChildFailed.class, InboundGate::fail)
              .build();
        });
  }

  /** The number of envelopes dropped since the last call. */
  long takeDropped() {
    return dropped.getAndSet(0);
  }

  private boolean admit(SealedEnvelope envelope) {
    if (waiting.addAndGet(cost(envelope)) <= MAX_BYTES) {
      return true;
    }
    release(envelope);
    dropped.incrementAndGet();
    return false;
  }

  private void release(SealedEnvelope envelope) {
    waiting.addAndGet(-cost(envelope));
  }

  private static long cost(SealedEnvelope envelope) {
    return OVERHEAD + (long) envelope.length();
  }

  private static Behavior<SealedEnvelope> fail(ChildFailed failed) {
    if (failed.cause() instanceof RuntimeException cause) {
      throw cause;
    }
    throw new IllegalStateException("the agents' node failed", failed.cause());
  }
}
