package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.after;
import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;
import static io.countersign.coordinator.http.internal.routes.Route.path;
import static io.countersign.coordinator.http.internal.routes.Route.pathPrefix;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.oidc.JobCall;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The API for a CI job, which signs each call and has no certificate. While its token is valid, it
 * may read the records and submit. After that, it can only finish the requests of its own run, for
 * which it reads whether their keys or certificates are revoked.
 */
record JobRoutes(
    HttpSetup setup,
    Asker asker,
    BodyReader bodies,
    RequestRoutes requests,
    RecordRoutes records,
    CaRoutes authority) {
  /** Each request whose run is looked up may have to be read from the journal. */
  private static final int MOST_LOOKED_UP = 32;

  static boolean isByJob(Request request) {
    return request.header(JobCall.HEADER).isPresent();
  }

  /** Lists the pinned keys of all issuers, one of which a job needs to sign its first call. */
  Reply issuerKeys() {
    return Routes.ok(
        Map.of(
            "moduli",
            setup.ring().policy().requesters().stream()
                .flatMap(one -> Stream.ofNullable(one.oidc()))
                .flatMap(identity -> identity.keys().values().stream())
                .distinct()
                .toList()));
  }

  /**
   * @throws Problem {@code refused}
   */
  JobCall.Caller caller(Request request) {
    try {
      return JobCall.verify(
          String.join("", request.headers(JobCall.HEADER)),
          setup.ring(),
          setup.coordinator(),
          request.method(),
          request.target(),
          setup.clock().instant());
    } catch (EvidenceException e) {
      throw Problem.refused(e, Optional.empty()).unauthenticated(JobCall.HEADER);
    }
  }

  Route routes(Request request, JobCall.Caller job) {
    return concat(
        path(
            "records/NUMBER",
            sequence ->
                onGet(() -> {
                  requireValidToken(job);
                  return records.showToCard(sequence);
                })),
        new OpenPgpRoutes(asker.system(), setup.ring()).read(),
        path("keys/NAME/crl", name -> onGet(() -> authority.crl(Routes.key(setup.ring(), name)))),
        path("formats", () -> onGet(() -> formats(job))),
        path("requests", () -> onGet(() -> list(request, job))),
        path("requests", () -> onPost(() -> submitOne(request, job))),
        pathPrefix(
            "requests/ID",
            id ->
                after(
                    own(Octets.ofHex(Routes.requireId(id)), job),
                    () -> requests.oneRequest(request, id, job.requester()))));
  }

  private CompletionStage<Reply> formats(JobCall.Caller job) {
    requireValidToken(job);
    return CompletableFuture.completedFuture(
        RecordRoutes.formats(Map.of(), Map.of(), /* subjects= */ true));
  }

  /** Lists the run's recent requests for a document of one size, so that a re-run finds its own. */
  private CompletionStage<Reply> list(Request request, JobCall.Caller job) {
    requireValidToken(job);
    String size =
        request
            .query()
            .get("size")
            .orElseThrow(() ->
                Problem.badRequest("a job lists requests by their document's size: give size"));
    return asker
        .ask((ActorRef<CoordinatorCommand.RequestList> to) ->
            new CoordinatorCommand.ListRequests(job.requester(), to))
        .thenCompose(all -> {
          CompletionStage<List<RequestView>> own = CompletableFuture.completedFuture(List.of());
          for (RequestView view :
              all.requests().stream()
                  .filter(one -> String.valueOf(one.size()).equals(size))
                  .limit(MOST_LOOKED_UP)
                  .toList()) {
            own =
                own.thenCombine(
                    requests
                        .lookup()
                        .found(Octets.ofHex(view.id()), job.requester(), Duration.ZERO),
                    (before, found) ->
                        job.owns(found.request())
                            ? Stream.concat(before.stream(), Stream.of(view)).toList()
                            : before);
          }
          return own;
        })
        .thenApply(own -> Routes.ok(new RequestRoutes.RequestsBody(own)));
  }

  private CompletionStage<Reply> submitOne(Request request, JobCall.Caller job) {
    Duration wait = Routes.waitOf(request, setup);
    return bodies
        .read(request, SubmitBody.class)
        .thenCompose(body -> submit(body, job, wait))
        .thenApply(Submissions.Submitted::response);
  }

  private CompletionStage<Submissions.Submitted> submit(
      SubmitBody body, JobCall.Caller job, Duration wait) {
    return requests
        .submissions()
        .ifAdmitted(body, job.requester(), job::owns, signed -> submit(signed, body, job, wait));
  }

  private CompletionStage<Submissions.Submitted> submit(
      SignedRequest signed, SubmitBody body, JobCall.Caller job, Duration wait) {
    if (!job.owns(signed)) {
      throw Problem.notYourRequest("the request is of another pipeline run", signed.id());
    }
    if (body.mandate().isPresent()) {
      return own(body.mandate().get(), job)
          .thenCompose(batch -> requests.submissions().submitIfAdmitted(signed, body, wait));
    }
    requireValidToken(job);
    try {
      JobRequests.requireApprovable(signed);
    } catch (EvidenceException e) {
      throw Problem.refused(e, Optional.of(signed.id()));
    }
    return requests.submissions().submitIfAdmitted(signed, body, wait);
  }

  private CompletionStage<SignedRequest> own(Octets id, JobCall.Caller job) {
    return requests
        .lookup()
        .found(id, job.requester(), Duration.ZERO)
        .thenApply(found ->
            Optional.of(found.request())
                .filter(job::owns)
                .orElseThrow(() -> Problem.notFound("no request " + id + " of yours")));
  }

  private void requireValidToken(JobCall.Caller job) {
    try {
      job.claims().requireValidAt(setup.clock().instant().getEpochSecond());
    } catch (EvidenceException e) {
      throw Problem.refused(e, Optional.empty());
    }
  }
}
