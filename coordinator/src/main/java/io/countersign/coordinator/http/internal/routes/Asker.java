package io.countersign.coordinator.http.internal.routes;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.countersign.coordinator.CoordinatorCommand;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Request-reply access to the coordinator actor.
 *
 * @param timeout the reply timeout, not counting a long poll's wait
 */
record Asker(ActorRef<CoordinatorCommand> coordinator, Duration timeout, ActorSystem<?> system) {
  <T> CompletionStage<T> ask(Function<ActorRef<T>, CoordinatorCommand> message) {
    return ask(message, Duration.ZERO);
  }

  /**
   * Sends a command and returns the reply.
   *
   * @param waitFor the long poll's wait, added to the timeout
   * @return fails with {@link Problem} {@code busy} or {@code journal-unwritable} if that is the
   *     reply, and with {@code timeout} if none arrives in time or the coordinator has stopped
   */
  <T> CompletionStage<T> ask(Function<ActorRef<T>, CoordinatorCommand> message, Duration waitFor) {
    return AskPattern.ask(coordinator, message::apply, timeout.plus(waitFor), system.scheduler())
        .handleAsync(
            (reply, failure) -> {
              if (failure != null) {
                throw unanswered(failure);
              }
              return able(reply);
            },
            system.executionContext());
  }

  private static RuntimeException unanswered(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof TimeoutException ? Problem.timeout() : new CompletionException(cause);
  }

  private static <T> T able(T reply) {
    if (reply instanceof CoordinatorCommand.Busy busy) {
      throw Problem.busy(busy.detail(), busy.retryAfter());
    }
    if (reply instanceof CoordinatorCommand.Unwritable no) {
      throw Problem.unwritable(no.detail(), no.retryAfter());
    }
    return reply;
  }
}
