package io.countersign.coordinator.internal.token;

import io.countersign.coordinator.TokenQuestion;
import io.countersign.protocol.internal.node.Handlers;
import org.junit.jupiter.api.Test;

/** Tests that there is a handler for every token event and question. */
class TokenHandlersIT {
  @Test
  void everyEventIsAppliedAndLogged() {
    Handlers.in(AccessTokens.class, "apply").assertCover(TokenEvent.class);
    Handlers.in(TokenStore.class, "entry").assertCover(TokenEvent.class);
  }

  @Test
  void everyQuestionIsEitherDecidedOrLookedUp() {
    Handlers.in(AccessTokens.class, "decide")
        .assertCover(TokenQuestion.class, TokenQuestion.All.class, TokenQuestion.Shown.class);
    Handlers.in(TokenCache.class, "known")
        .assertCover(TokenQuestion.class, TokenQuestion.Make.class, TokenQuestion.End.class);
  }
}
