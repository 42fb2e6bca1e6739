package io.countersign.coordinator.http;

import static akka.http.javadsl.server.Directives.concat;
import static akka.http.javadsl.server.Directives.onSuccess;
import static akka.http.javadsl.server.Directives.path;
import static akka.http.javadsl.server.Directives.pathPrefix;
import static akka.http.javadsl.server.PathMatchers.segment;

import akka.actor.typed.ActorRef;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.server.Route;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.oidc.JobCall;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The API for a CI job, which signs each call and has no certificate. While its token is valid, it
 * may read the records and submit. After that, it can only finish the requests of its own run.
 */
record JobRoutes(
    HttpSetup setup, Asker asker, BodyReader bodies, RequestRoutes requests, RecordRoutes records) {
  /** Each request whose run is looked up may have to be read from the journal. */
  private static final int MOST_LOOKED_UP = 32;

  /** Finds a batch, or fails unless it is of the caller's run. */
  private interface OwnBatches {
    CompletionStage<SignedRequest> find(Octets id);
  }

  static boolean isByJob(HttpRequest request) {
    return request.getHeader(JobCall.HEADER).isPresent();
  }

  /** Lists the pinned keys of all issuers, one of which a job needs to sign its first call. */
  HttpResponse issuerKeys() {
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
  JobCall.Caller caller(HttpRequest request) {
    StringBuilder text = new StringBuilder();
    for (HttpHeader header : request.getHeaders()) {
      if (header.name().equalsIgnoreCase(JobCall.HEADER)) {
        text.append(header.value());
      }
    }
    String target =
        request.getUri().path()
            + request.getUri().rawQueryString().map(query -> "?" + query).orElse("");
    try {
      return JobCall.verify(
          text.toString(),
          setup.ring(),
          setup.coordinator(),
          request.method().value(),
          target,
          setup.clock().instant());
    } catch (EvidenceException e) {
      throw Problem.refused(e, Optional.empty()).unauthenticated(JobCall.HEADER);
    }
  }

  Route routes(HttpRequest request, JobCall.Caller job) {
    return concat(
        path(
            segment("records").slash(segment()),
            sequence ->
                Routes.onGet(
                    () -> {
                      requireValidToken(job);
                      return records.showToCard(sequence);
                    })),
        new OpenPgpRoutes(asker.system(), setup.ring()).read(() -> requireValidToken(job)),
        path("formats", () -> Routes.onGet(() -> formats(job))),
        path("requests", () -> Routes.onGet(() -> list(request, job))),
        path("requests", () -> Routes.onPost(() -> submitOne(request, job))),
        path(
            segment("requests").slash("range"),
            () -> Routes.onPost(() -> submitRange(request, job))),
        pathPrefix(
            segment("requests").slash(segment()),
            id ->
                onSuccess(
                    own(Octets.ofHex(Routes.requireId(id)), job),
                    found -> requests.oneRequest(request, id, job.requester()))));
  }

  private CompletionStage<HttpResponse> formats(JobCall.Caller job) {
    requireValidToken(job);
    return new SubjectAdmission(asker, setup.ring())
        .areTaken()
        .thenApply(taken -> RecordRoutes.formats(Map.of(), Map.of(), taken));
  }

  /** Lists the run's recent requests for a document of one size, so that a re-run finds its own. */
  private CompletionStage<HttpResponse> list(HttpRequest request, JobCall.Caller job) {
    requireValidToken(job);
    String size =
        request
            .getUri()
            .query()
            .get("size")
            .orElseThrow(
                () ->
                    Problem.badRequest("a job lists requests by their document's size: give size"));
    return asker
        .ask(
            (ActorRef<CoordinatorCommand.RequestList> to) ->
                new CoordinatorCommand.ListRequests(job.requester(), to))
        .thenCompose(
            all -> {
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

  private CompletionStage<HttpResponse> submitOne(HttpRequest request, JobCall.Caller job) {
    Duration wait = Routes.waitOf(request, setup);
    return bodies
        .read(request, SubmitBody.class)
        .thenCompose(body -> submit(body, job, wait, id -> own(id, job)))
        .thenApply(Submissions.Submitted::response);
  }

  private CompletionStage<HttpResponse> submitRange(HttpRequest request, JobCall.Caller job) {
    Duration wait = Routes.waitOf(request, setup);
    // The run of a batch never changes, so one lookup serves all entries of the call.
    Map<Octets, CompletionStage<SignedRequest>> batches = new ConcurrentHashMap<>();
    OwnBatches once = id -> batches.computeIfAbsent(id, first -> own(first, job));
    return bodies
        .read(request, RangeBody.class)
        .thenCompose(
            range ->
                range.submit(
                    entry -> submit(entry, job, wait, once).thenApply(Submissions.Submitted::view),
                    problem ->
                        problem.refusal(job.requester()).ifPresent(asker.coordinator()::tell)))
        .thenApply(Routes::ok);
  }

  private CompletionStage<Submissions.Submitted> submit(
      SubmitBody body, JobCall.Caller job, Duration wait, OwnBatches batches) {
    return requests
        .submissions()
        .ifAdmitted(
            body, job.requester(), job::owns, signed -> submit(signed, body, job, wait, batches));
  }

  private CompletionStage<Submissions.Submitted> submit(
      SignedRequest signed,
      SubmitBody body,
      JobCall.Caller job,
      Duration wait,
      OwnBatches batches) {
    if (!job.owns(signed)) {
      throw Problem.notYourRequest("the request is of another pipeline run", signed.id());
    }
    if (body.mandate().isPresent()) {
      return batches
          .find(body.mandate().get())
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
        .thenApply(
            found ->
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
