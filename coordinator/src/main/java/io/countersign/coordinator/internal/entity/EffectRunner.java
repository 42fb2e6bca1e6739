package io.countersign.coordinator.internal.entity;

import akka.actor.typed.javadsl.ActorContext;
import io.countersign.coordinator.internal.combine.CombineOutcome;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.node.SecureChannel;
import io.countersign.coordinator.internal.request.RequestEffect;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;

/** Carries out the effects of a request's step. Runs on the request actor's thread. */
final class EffectRunner {
  private final Octets id;
  private final RequestServices parts;
  private final ActorContext<RequestCommand> context;

  EffectRunner(Octets id, RequestServices parts, ActorContext<RequestCommand> context) {
    this.id = id;
    this.parts = parts;
    this.context = context;
  }

  void run(List<RequestEffect> effects) {
    for (RequestEffect effect : effects) {
      switch (effect) {
        case RequestEffect.ToDevice e -> toDevice(e);
        case RequestEffect.ToAgents e ->
            parts.channel().tell(new SecureChannel.Send(e.node(), e.message()));
        case RequestEffect.Compute e -> compute(e);
        case RequestEffect.ApplyRecord e ->
            parts.parent().tell(new RequestNotice.ConfigSigned(e.record()));
        case RequestEffect.Note e -> context.getLog().warn("request {}: {}", id, e.text());
        default -> throw new IllegalStateException("no handler for " + effect.getClass());
      }
    }
  }

  /**
   * Sends only to a reachable device. An attempt resumed after a restart may name a device that has
   * not yet checked its log for a rollback (see {@code HealthMonitor}); the attempt resends before
   * its deadline.
   */
  private void toDevice(RequestEffect.ToDevice effect) {
    if (parts
        .board()
        .latest()
        .device(effect.device())
        .filter(Health.Device::reachable)
        .isPresent()) {
      parts.channel().tell(new SecureChannel.Send(effect.device(), effect.message()));
    }
  }

  private void compute(RequestEffect.Compute effect) {
    context.pipeToSelf(
        parts.combining().start(effect.job()),
        (outcome, failure) ->
            new RequestCommand.Computed(
                effect.attempt(),
                outcome != null
                    ? outcome
                    : new CombineOutcome.Broken("combining failed: " + failure)));
  }
}
