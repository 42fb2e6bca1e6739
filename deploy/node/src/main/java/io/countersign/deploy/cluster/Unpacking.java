package io.countersign.deploy.cluster;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.wire.SealedEnvelope;
import java.util.function.Consumer;

/**
 * Gives a party the envelopes of each {@link Parcel} one by one, within its own actor: so no
 * further mailbox can grow in front of the bounds that the party keeps.
 */
final class Unpacking extends BehaviorInterceptor<Parcel, SealedEnvelope> {
  private final Consumer<Parcel> arrived;

  /**
   * @param arrived is told of a parcel before the party can answer it
   */
  Unpacking(Consumer<Parcel> arrived) {
    super(Parcel.class);
    this.arrived = arrived;
  }

  @Override
  public Behavior<SealedEnvelope> aroundReceive(
      TypedActorContext<Parcel> context, Parcel parcel, ReceiveTarget<SealedEnvelope> party) {
    arrived.accept(parcel);
    @SuppressWarnings("unchecked") // One actor, which takes both.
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
