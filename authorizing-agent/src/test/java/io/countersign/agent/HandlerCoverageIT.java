package io.countersign.agent;

import io.countersign.protocol.internal.node.Handlers;
import org.junit.jupiter.api.Test;

/** Fails when a message, input, effect or decision is added without a handler. */
class HandlerCoverageIT {
  @Test
  void theActorsHandleEveryMessage() {
    Handlers.in(AgentNode.class, "start").assertCover(AgentNode.Message.class);
    Handlers.in(AgentActor.class, "serving").assertCover(AgentActor.Message.class);
  }

  @Test
  void everyInputAndEffectIsHandled() {
    Handlers.in(AgentCore.class, "step").assertCover(Input.class);
    Handlers.in(AgentActor.class, "carryOut").assertCover(Effect.class);
    Handlers.in(AgentCore.class, "applyDecision").assertCover(ApprovalPolicy.Decision.class);
  }
}
