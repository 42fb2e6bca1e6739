package io.countersign.coordinator.internal.token;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.TokenQuestion;
import io.countersign.coordinator.TokenView;
import io.countersign.coordinator.internal.support.Replies;
import java.time.Clock;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Answers questions about access tokens from what the {@link TokenStore} last said, and hands it
 * those that ask for a change. Used by the guardian's thread, but for {@link #saw}.
 */
public final class TokenCache {
  private final Clock clock;
  private volatile @Nullable Tokens tokens;
  private @Nullable ActorRef<TokenStore.Message> book;

  public TokenCache(Clock clock) {
    this.clock = clock;
  }

  /** This coordinator serves from now on, and writes the book. */
  public void open(ActorRef<TokenStore.Message> writer) {
    book = writer;
  }

  /** The tokens are these now. Any thread. */
  public void saw(Tokens now) {
    tokens = now;
  }

  public void answer(CoordinatorCommand.AskTokens asked) {
    ActorRef<TokenStore.Message> writer = book;
    if (asked.question().changes() && writer != null) {
      writer.tell(new TokenStore.Change(asked));
    } else {
      asked.replyTo().tell(known(asked.question()));
    }
  }

  private CoordinatorCommand.TokenReply known(TokenQuestion question) {
    Tokens now = tokens;
    if (now == null) {
      return new CoordinatorCommand.Busy("the access tokens are being read", Replies.RETRY_AFTER);
    }
    if (question instanceof TokenQuestion.All all) {
      return new CoordinatorCommand.TokenList(now.of(all.requester(), clock.instant()));
    }
    Optional<TokenView> one =
        question instanceof TokenQuestion.Shown shown
            ? now.shown(shown.hash(), clock.instant())
            : Optional.empty();
    return new CoordinatorCommand.TokenList(one.stream().toList());
  }
}
