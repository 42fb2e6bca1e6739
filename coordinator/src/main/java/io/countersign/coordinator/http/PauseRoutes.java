package io.countersign.coordinator.http;

import static akka.http.javadsl.server.Directives.concat;
import static akka.http.javadsl.server.Directives.path;
import static akka.http.javadsl.server.Directives.pathEnd;
import static io.countersign.coordinator.http.Routes.onGet;
import static io.countersign.coordinator.http.Routes.onPost;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.server.Route;
import io.countersign.coordinator.internal.pause.PauseBoard;
import io.countersign.coordinator.internal.pause.PauseView;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.protocol.evidence.EvidenceException;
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

  Route ofCard(HttpRequest request, Optional<String> card) {
    return concat(
        pathEnd(
            () ->
                onGet(
                    () ->
                        CompletableFuture.completedFuture(
                            list(calls.caller(request, Optional.empty()))))),
        pathEnd(() -> change(request, card, board()::pause)),
        path("requests", () -> onGet(() -> CompletableFuture.completedFuture(held(request)))),
        path("resume", () -> change(request, card, board()::resume)));
  }

  private HttpResponse held(HttpRequest request) {
    return Routes.ok(
        board()
            .held(calls.caller(request, Optional.empty()), request.getUri().query().get("pause"))
            .orElseThrow(
                () -> Problem.busy("the open requests are being read", Replies.RETRY_AFTER)));
  }

  private Route change(
      HttpRequest request,
      Optional<String> card,
      BiFunction<String, String, CompletableFuture<Boolean>> store) {
    return onPost(
        () ->
            bodies
                .read(request, card, InboxRoutes.EvidenceBody.class)
                .thenCompose(
                    body -> {
                      String caller = calls.caller(request, Optional.of(body.evidence()));
                      return answer(caller, store.apply(caller, body.evidence()));
                    }));
  }

  private CompletionStage<HttpResponse> answer(String caller, CompletableFuture<Boolean> change) {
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

  private HttpResponse list(String caller) {
    if (!board().book().isRead()) {
      throw Problem.busy("the pauses are being read", Replies.RETRY_AFTER);
    }
    return Routes.ok(new PauseView.Listing(board().views(Optional.of(caller))));
  }

  private PauseBoard board() {
    return PauseBoard.get(asker.system());
  }
}
