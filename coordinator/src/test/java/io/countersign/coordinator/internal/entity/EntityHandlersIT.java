package io.countersign.coordinator.internal.entity;

import io.countersign.coordinator.internal.request.RequestEffect;
import io.countersign.protocol.internal.node.Handlers;
import org.junit.jupiter.api.Test;

/** Tests that the request actors have a handler for every message and effect. */
class EntityHandlersIT {
  @Test
  void everyMessageIsHandled() {
    Handlers.in(RequestEntity.class, "commandHandler").assertCover(RequestCommand.class);
    Handlers.in(RequestActors.class, "onSignal").assertCover(RequestActors.Signal.class);
  }

  @Test
  void everyEffectIsCarriedOut() {
    Handlers.in(EffectRunner.class, "run").assertCover(RequestEffect.class);
  }
}
