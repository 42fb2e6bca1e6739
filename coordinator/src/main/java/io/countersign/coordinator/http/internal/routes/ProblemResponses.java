package io.countersign.coordinator.http.internal.routes;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.web.internal.BodyException;
import io.countersign.web.internal.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the failures of the API's {@link Routes} into JSON {@link Problem} responses, and reports
 * refusals to the coordinator's audit log.
 */
record ProblemResponses(ActorRef<CoordinatorCommand> coordinator, BodyReader bodies) {
  private static final Logger LOG = LoggerFactory.getLogger(ProblemResponses.class);

  /**
   * Runs a call, and answers with a problem if it throws or fails.
   *
   * @param caller gives the name under which a refusal is logged
   */
  CompletionStage<Reply> around(Supplier<String> caller, Supplier<CompletionStage<Reply>> call) {
    return CompletableFuture.completedFuture(call)
        .thenCompose(Supplier::get)
        .exceptionally(failure -> {
          Problem problem = problemOf(failure);
          problem.refusal(caller.get()).ifPresent(coordinator::tell);
          return problem.response();
        });
  }

  private Problem problemOf(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof Problem problem) {
      return problem;
    }
    if (cause instanceof BodyException unread) {
      return switch (unread.reason()) {
        case TOO_LARGE -> bodies.tooLarge();
        case TOO_SLOW -> bodies.tooSlow();
        case CUT_OFF -> Problem.timeout();
        case BROKEN ->
            Problem.badRequest(
                "the body cannot be read: it ends early, or its chunks or trailer are malformed or too long");
      };
    }
    if (cause instanceof TimeoutException) {
      return bodies.tooSlow();
    }
    LOG.error("a request could not be answered", cause);
    return Problem.internal();
  }
}
