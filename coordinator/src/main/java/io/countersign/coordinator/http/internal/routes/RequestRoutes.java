package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;
import static io.countersign.coordinator.http.internal.routes.Route.path;
import static io.countersign.coordinator.http.internal.routes.Route.pathEnd;
import static io.countersign.coordinator.http.internal.routes.Route.pathPrefix;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.history.HistoryPager.Sight;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Serves {@code /v1/requests}: a requester's own signing requests. */
final class RequestRoutes {
  /** Optional header for retries. If present, it must equal the signed request's nonce. */
  private static final String IDEMPOTENCY_KEY = "Idempotency-Key";

  private final HttpSetup setup;
  private final Asker asker;
  private final BodyReader bodies;
  private final EvidenceRoutes evidence;
  private final HistoryRoutes history;
  private final RequestLookup lookup;
  private final Submissions submissions;
  private final MandateCalls mandates;

  RequestRoutes(
      HttpSetup setup,
      Asker asker,
      BodyReader bodies,
      EvidenceRoutes evidence,
      HistoryRoutes history,
      RecordRoutes records) {
    this.setup = setup;
    this.asker = asker;
    this.bodies = bodies;
    this.evidence = evidence;
    this.history = history;
    ArchivedReplies archives = new ArchivedReplies(setup, history.history(), history.disk());
    this.mandates = new MandateCalls(setup.ring(), asker, archives);
    this.lookup = new RequestLookup(asker, archives);
    this.submissions =
        new Submissions(setup, lookup, mandates, new Preconditions(records, mandates));
  }

  RequestLookup lookup() {
    return lookup;
  }

  Submissions submissions() {
    return submissions;
  }

  /** The body of {@code GET /v1/requests}. */
  record RequestsBody(List<RequestView> requests) {}

  /** The body of {@code GET /v1/requests/ID/request}. */
  record SignedRequestBody(String request) {}

  Route routes(Request request, String requester) {
    return concat(
        pathEnd(() -> onGet(() -> list(request, requester))),
        pathEnd(() -> onPost(() -> submit(request, requester, Routes.waitOf(request, setup)))),
        path(
            "history",
            () -> onGet(() -> history.list(request, requester, Sight.ofRequester(requester)))),
        path(
            DeviceLogRoute.PATH,
            () ->
                onGet(() ->
                    new DeviceLogRoute(setup.ring(), asker).readAsRequester(request, requester))),
        path("formats", () -> onGet(() -> history.formats(requester))),
        path("grants", () -> onGet(() -> mandates.grants(request, requester))),
        pathPrefix("ID", prefix -> oneRequest(request, prefix, requester)));
  }

  Route oneRequest(Request request, String prefix, String requester) {
    Supplier<CompletionStage<Octets>> id = () -> resolve(request, prefix, requester);
    Supplier<CompletionStage<CoordinatorCommand.Found>> now =
        () -> id.get().thenCompose(full -> lookup.found(full, requester, Duration.ZERO));
    return concat(
        pathEnd(() -> onGet(() -> id.get().thenCompose(full -> show(request, full, requester)))),
        path("request", () -> onGet(() -> now.get().thenApply(RequestRoutes::signedRequest))),
        path("signature", () -> onGet(() -> now.get().thenApply(RequestRoutes::signature))),
        path(
            "evidence",
            () ->
                onGet(
                    () -> now.get().thenCompose(found -> evidence.show(request, found, mandates)))),
        path(
            "events",
            () ->
                onGet(() ->
                    now.get()
                        .thenApply(
                            found -> RequestEvents.stream(request, found, lookup, requester)))),
        path("end", () -> onPost(() -> end(request, now))),
        path("cancel", () -> onPost(() -> id.get().thenCompose(full -> cancel(full, requester)))));
  }

  private CompletionStage<Octets> resolve(Request request, String prefix, String requester) {
    requireValidWait(request);
    return RequestIds.resolve(
        asker,
        requester,
        prefix,
        view -> true,
        (id, replyTo) -> new CoordinatorCommand.Show(id, requester, Duration.ZERO, replyTo),
        digits -> lookup.archives().startingWith(digits, requester));
  }

  /** Rejects a malformed {@code wait} first, even if the operation does not wait. */
  private void requireValidWait(Request request) {
    var _ = Routes.waitOf(request, setup);
  }

  private CompletionStage<Reply> show(Request request, Octets id, String requester) {
    return lookup
        .found(id, requester, Routes.waitOf(request, setup))
        .thenApply(found -> Routes.ok(RequestLookup.whole(found)));
  }

  private static Reply signedRequest(CoordinatorCommand.Found found) {
    return Routes.ok(new SignedRequestBody(found.request().jws().text()));
  }

  private CompletionStage<Reply> submit(Request request, String requester, Duration waitFor) {
    Optional<String> key = request.header(IDEMPOTENCY_KEY).map(header -> unquoted(header));
    return bodies
        .read(request, SubmitBody.class)
        .thenCompose(body ->
            submissions.ifAdmitted(
                body,
                requester,
                any -> true,
                signed -> {
                  if (key.filter(k -> !k.equals(signed.request().nonce())).isPresent()) {
                    throw Problem.badRequest(
                        IDEMPOTENCY_KEY + " must equal the nonce of the signed request");
                  }
                  return submissions.submitIfAdmitted(signed, body, waitFor);
                }))
        .thenApply(Submissions.Submitted::response);
  }

  /** The header is a structured field string (RFC 8941); many clients leave out the quotes. */
  private static String unquoted(String value) {
    return value.replaceFirst("^\"(.*)\"$", "$1");
  }

  private CompletionStage<Reply> end(
      Request request, Supplier<CompletionStage<CoordinatorCommand.Found>> mandate) {
    return bodies
        .read(request, MandateCalls.EndBody.class)
        .thenCompose(
            body -> mandate.get().thenCompose(found -> mandates.end(found.request(), body)))
        .thenApply(reply -> Routes.ok(RequestLookup.found(reply).view()));
  }

  CompletionStage<Reply> list(Request request, String requester) {
    requireValidWait(request);
    int limit = Routes.limitOf(request, 100, 100);
    Optional<String> after = request.query().get("after").map(Routes::requireId);
    return asker
        .ask((ActorRef<CoordinatorCommand.RequestList> replyTo) ->
            new CoordinatorCommand.ListRequests(requester, replyTo))
        .thenApply(list -> Routes.ok(page(list.requests(), after, limit)));
  }

  /** Returns one page, newest first. The page is empty if {@code after} is no longer listed. */
  static RequestsBody page(List<RequestView> all, Optional<String> after, int limit) {
    List<RequestView> left =
        after
            .map(id -> all.stream().dropWhile(view -> !view.id().equals(id)).skip(1).toList())
            .orElse(all);
    return new RequestsBody(left.stream().limit(limit).toList());
  }

  CompletionStage<Reply> cancel(Octets id, String requester) {
    return asker
        .ask((ActorRef<CoordinatorCommand.Reply> replyTo) ->
            new CoordinatorCommand.Cancel(id, requester, replyTo))
        .thenCompose(reply -> lookup.archives().orArchived(reply, requester))
        .thenApply(reply -> {
          if (reply instanceof CoordinatorCommand.NotTaken no) {
            throw Problem.refused(no.why(), Optional.of(id));
          }
          return Routes.ok(RequestLookup.whole(RequestLookup.found(reply)));
        });
  }

  private static Reply signature(CoordinatorCommand.Found found) {
    return Reply.ok(Reply.BYTES, RequestLookup.signed(found).octets().toByteArray());
  }
}
