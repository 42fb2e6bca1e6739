package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;
import static io.countersign.coordinator.http.internal.routes.Route.path;
import static io.countersign.coordinator.http.internal.routes.Route.pathEnd;

import io.countersign.assessment.internal.PauseView;
import io.countersign.coordinator.internal.pause.PauseBoard;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Serves the coordinator's HTTP routes for pauses, which are signed orders to stop signing.
 * Requesters list them at {@code /v1/pauses}. People list, submit and resume them at {@code
 * /v1/inbox/pauses}.
 */
record PauseRoutes(Asker asker, BodyReader bodies, AgentCalls calls) {
  Route ofRequester(String requester) {
    return onGet(() -> CompletableFuture.completedFuture(list(requester)));
  }

  Route ofCard(Request request, Optional<String> card) {
    return concat(
        pathEnd(() ->
            onGet(() ->
                CompletableFuture.completedFuture(list(calls.caller(request, Optional.empty()))))),
        pathEnd(() -> change(request, card, board()::pause)),
        path("requests", () -> onGet(() -> CompletableFuture.completedFuture(held(request)))),
        path("resume", () -> change(request, card, board()::resume)));
  }

  private Reply held(Request request) {
    return Routes.ok(
        board()
            .held(calls.caller(request, Optional.empty()), request.query().get("pause"))
            .orElseThrow(
                () -> Problem.busy("the open requests are being read", Replies.RETRY_AFTER)));
  }

  private Route change(
      Request request,
      Optional<String> card,
      BiFunction<String, String, CompletableFuture<Boolean>> store) {
    return onPost(() ->
        bodies
            .read(request, card, InboxRoutes.EvidenceBody.class)
            .thenCompose(body -> {
              String caller = calls.caller(request, Optional.of(body.evidence()));
              return answer(caller, store.apply(caller, body.evidence()));
            }));
  }

  private CompletionStage<Reply> answer(String caller, CompletableFuture<Boolean> change) {
    return change
        .completeOnTimeout(false, asker.timeout().toMillis(), TimeUnit.MILLISECONDS)
        .handleAsync(
            (stored, failure) -> {
              if (failure instanceof EvidenceException refusal) {
                throw Problem.refused(refusal, Optional.empty());
              }
              if (!stored) {
                throw Problem.busy(
                    "the coordinator cannot store it yet: try again. Each site's operator can pause their device meanwhile",
                    Replies.RETRY_AFTER);
              }
              return list(caller);
            },
            asker.system().executionContext());
  }

  private Reply list(String caller) {
    if (!board().book().isRead()) {
      throw Problem.busy("the pauses are being read", Replies.RETRY_AFTER);
    }
    return Routes.ok(new PauseView.Listing(board().views(Optional.of(caller))));
  }

  private PauseBoard board() {
    return PauseBoard.get(asker.system());
  }
}
