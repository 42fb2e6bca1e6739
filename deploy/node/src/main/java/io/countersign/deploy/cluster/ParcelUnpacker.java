package io.countersign.deploy.cluster;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.wire.SealedEnvelope;
import java.util.function.Consumer;

/**
 * An interceptor that delivers the envelopes of a {@link Parcel} one by one inside the party's own
 * actor, so that no extra mailbox can grow ahead of the party's admission limits.
 */
final class ParcelUnpacker extends BehaviorInterceptor<Parcel, SealedEnvelope> {
  private final Consumer<Parcel> arrived;

  /**
   * @param arrived called for each batch before the party can reply to it
   */
  ParcelUnpacker(Consumer<Parcel> arrived) {
    super(Parcel.class);
    this.arrived = arrived;
  }

  @Override
  public Behavior<SealedEnvelope> aroundReceive(
      TypedActorContext<Parcel> context, Parcel parcel, ReceiveTarget<SealedEnvelope> party) {
    arrived.accept(parcel);
    @SuppressWarnings("unchecked") // Both contexts belong to the same actor.
    TypedActorContext<SealedEnvelope> inner =
        (TypedActorContext<SealedEnvelope>) (TypedActorContext<?>) context;
    Behavior<SealedEnvelope> become = Behaviors.same();
    for (SealedEnvelope envelope : parcel.envelopes()) {
      Behavior<SealedEnvelope> next =
          become.equals(Behaviors.same())
              ? party.apply(context, envelope)
              : Behavior.interpretMessage(become, inner, envelope);
      become = Behavior.canonicalize(next, become, inner);
      if (!Behavior.isAlive(become)) {
        break;
      }
    }
    return become;
  }
}
