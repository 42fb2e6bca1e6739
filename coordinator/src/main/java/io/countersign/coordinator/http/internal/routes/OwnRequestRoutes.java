package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;
import static io.countersign.coordinator.http.internal.routes.Route.path;
import static io.countersign.coordinator.http.internal.routes.Route.pathEnd;
import static io.countersign.coordinator.http.internal.routes.Route.pathPrefix;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.InboxView;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.request.CardRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The routes under {@code /v1/inbox/own}, where a person acts as the requester that the record
 * links them to.
 */
record OwnRequestRoutes(
    HttpSetup setup, BodyReader bodies, AgentCalls calls, RequestRoutes requests) {

  /**
   * @param card the authenticated approver, if their card is the call's only credential
   */
  Route routes(Request request, Optional<String> card, String requester) {
    Call call = new Call(request, card, requester);
    return concat(
        pathEnd(() -> read(call, () -> requests.list(request, requester))),
        pathEnd(() -> write(call, evidence -> submit(evidence, requester))),
        pathPrefix(
            "ID",
            id ->
                concat(
                    pathEnd(() ->
                        read(call, () -> found(id, requester).thenApply(OwnRequestRoutes::shown))),
                    path(
                        "cancel",
                        () ->
                            write(
                                call,
                                evidence -> found(id, requester).thenCompose(this::cancel))))));
  }

  private record Call(Request request, Optional<String> card, String requester) {}

  private Route read(Call call, Supplier<CompletionStage<Reply>> answer) {
    return onGet(() -> {
      requireLinked(call, Optional.empty());
      return answer.get();
    });
  }

  private Route write(Call call, Function<String, CompletionStage<Reply>> answer) {
    return onPost(() ->
        bodies
            .read(call.request(), call.card(), InboxRoutes.EvidenceBody.class)
            .thenCompose(body -> {
              requireLinked(call, Optional.of(body.evidence()));
              return answer.apply(body.evidence());
            }));
  }

  private void requireLinked(Call call, Optional<String> evidence) {
    String person = calls.caller(call.request(), evidence);
    long now = setup.clock().instant().getEpochSecond();
    if (CardRequests.cardOf(setup.ring(), call.requester())
        .filter(card -> card.name().equals(person) && card.notAfter() >= now)
        .isEmpty()) {
      throw Problem.refused(
          new EvidenceException(
              "request:rights",
              "%s has no valid card that may request as %s: see 'countersign member rights'"
                  .formatted(person, Name.printable(call.requester()))),
          Optional.empty());
    }
  }

  /**
   * @param evidence the signed request and, if it encloses its document, a space and that in Base64
   */
  private CompletionStage<Reply> submit(String evidence, String requester) {
    String[] parts = evidence.split(" ", 2);
    SubmitBody body = new SubmitBody(parts[0]);
    if (parts.length > 1) {
      try {
        body.setContent(Octets.of(Base64.getDecoder().decode(parts[1])));
      } catch (IllegalArgumentException e) {
        throw Problem.badRequest("the document after the request must be in Base64");
      }
    }
    return requests.submissions().accept(body, requester).thenApply(Routes::ok);
  }

  /** Hides what the requester's own key signed, such as a change to the ring. */
  private CompletionStage<CoordinatorCommand.Found> found(String id, String requester) {
    return requests
        .lookup()
        .found(Octets.ofHex(Routes.requireId(id)), requester, Duration.ZERO)
        .thenApply(found -> {
          if (!CardRequests.isSignedByCard(found.request().jws())) {
            throw Problem.notFound(
                "this request was not made in the console: finish it where it was made");
          }
          return found;
        });
  }

  private static Reply shown(CoordinatorCommand.Found found) {
    return Routes.ok(
        new InboxView(
            RequestLookup.whole(found), found.request().jws().text(), found.content().isPresent()));
  }

  private CompletionStage<Reply> cancel(CoordinatorCommand.Found found) {
    return requests.cancel(found.request().id(), found.request().request().requester());
  }
}
