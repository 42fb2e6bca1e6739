package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;
import static io.countersign.coordinator.http.internal.routes.Route.path;
import static io.countersign.coordinator.http.internal.routes.Route.pathEnd;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorCommand.RecordReply;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.custody.RecordProgress;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.internal.software.RunningBuild;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Serves {@code /v1/records}: the ring's configuration records after number 0. */
final class RecordRoutes {
  private static final long POLL_MILLIS = 100;
  private static final int MOST_POLLS = 30;

  private final HttpSetup setup;
  private final Asker asker;
  private final BodyReader bodies;
  private final Executor disk;

  /** The body of {@code POST /v1/records}, and the answer of {@code GET /v1/records/N}. */
  record RecordBody(String record) {}

  /** The answer of {@code POST /v1/records}. */
  record RecordView(long sequence, String hash) {}

  /**
   * The response of {@code GET /v1/formats}: the highest configuration record version that each
   * node reads.
   *
   * @param coordinator the version of the answering coordinator
   * @param nodes the versions that other nodes have reported
   * @param software the software hash of the answering coordinator; empty if unknown
   * @param builds the first 8 digits of the software hash that other nodes have reported
   * @param subjects true if a request may have a subject
   */
  record FormatsView(
      int coordinator,
      Map<String, Integer> nodes,
      String software,
      Map<String, String> builds,
      boolean subjects) {}

  /**
   * @param disk the executor for blocking reads
   */
  RecordRoutes(HttpSetup setup, Asker asker, BodyReader bodies, Executor disk) {
    this.setup = setup;
    this.asker = asker;
    this.bodies = bodies;
    this.disk = disk;
  }

  Route routes(Request request, String requester) {
    return concat(
        pathEnd(() -> onPost(() -> take(request))),
        path("progress", () -> onGet(() -> progress(asker).thenApply(Routes::ok))),
        path("NUMBER", sequence -> onGet(() -> showTo(request, requester, sequence))));
  }

  static CompletionStage<RecordProgress> progress(Asker asker) {
    return asker
        .ask(CoordinatorCommand.GetProgress::new)
        .thenApply(reply -> ((CoordinatorCommand.Progress) reply).view());
  }

  /** Submits a configuration record. Only the admin key's signature authorizes it. */
  private CompletionStage<Reply> take(Request request) {
    return bodies
        .read(request, RecordBody.class)
        .thenCompose(body ->
            asker.ask((ActorRef<RecordReply> replyTo) ->
                new CoordinatorCommand.TakeRecord(body.record(), replyTo)))
        .thenApply(RecordRoutes::taken);
  }

  private static Reply taken(RecordReply reply) {
    if (reply instanceof CoordinatorCommand.RecordTaken taken) {
      return Routes.ok(new RecordView(taken.sequence(), taken.hash().hex()));
    }
    if (reply instanceof CoordinatorCommand.NotTaken no) {
      throw Problem.refused(no.why(), Optional.empty());
    }
    throw Problem.internal();
  }

  /**
   * @param nodes empty on a standby, which reports only its own version
   */
  static Reply formats(Map<String, Integer> nodes, Map<String, String> builds, boolean subjects) {
    return Routes.ok(
        new FormatsView(Versions.RECORDS, nodes, RunningBuild.hash(), builds, subjects));
  }

  /**
   * The call may wait while a record takes effect, and that record may revoke its caller or replace
   * the caller's keys. Such a caller does not get it.
   */
  private CompletionStage<Reply> showTo(Request request, String requester, String sequence) {
    return show(sequence)
        .thenApply(answer -> {
          if (request.header(AgentCalls.PASS).isPresent()) {
            ClientIdentity.requireProposer(requester, setup.ring());
          } else if (TokenRoutes.bearerToken(request).isPresent()) {
            ClientIdentity.requireRequester(requester, setup.ring());
          } else {
            var _ = ClientIdentity.requester(request, setup.ring());
          }
          return answer;
        });
  }

  /** Returns a configuration record. Number 0 is not served: clients have it and pin its hash. */
  private CompletionStage<Reply> show(String sequence) {
    if (!sequence.matches("[1-9][0-9]{0,8}")) {
      throw Problem.notFound("records after number 0 are numbered from 1");
    }
    return show(Long.parseLong(sequence));
  }

  /** Also serves number 0, of which an approver's connection file may hold only the hash. */
  CompletionStage<Reply> showToCard(String sequence) {
    return sequence.equals("0") ? show(0) : show(sequence);
  }

  private CompletionStage<Reply> show(long sequence) {
    return applied(sequence, MOST_POLLS)
        .thenApply(text ->
            Routes.ok(
                new RecordBody(
                    text.orElseThrow(
                        () -> Problem.notYet("there is no record " + sequence + " yet")))));
  }

  /** Tells whether a client that asks for the next record would get one. */
  CompletionStage<Boolean> hasAfter(long sequence) {
    return applied(sequence + 1, MOST_POLLS).thenApply(Optional::isPresent);
  }

  /**
   * Waits for a record that is stored and not yet applied. The other nodes are sent it first, and a
   * client that has learnt of it from one of them must not be told that there is none.
   */
  private CompletionStage<Optional<String>> applied(long sequence, int polls) {
    long current = setup.ring().sequence();
    if (sequence > current + 1) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return CompletableFuture.supplyAsync(() -> stored(sequence), disk)
        .thenCompose(text -> {
          if (text.isEmpty() || sequence <= current || polls == 0) {
            return CompletableFuture.completedFuture(text.filter(one -> sequence <= current));
          }
          Executor later =
              CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS, disk);
          return CompletableFuture.runAsync(() -> {}, later)
              .thenCompose(_ -> applied(sequence, polls - 1));
        });
  }

  private Optional<String> stored(long sequence) {
    try {
      return setup.records().text(sequence);
    } catch (IOException | RuntimeException e) {
      if (sequence > setup.ring().sequence()) {
        return Optional.empty(); // What a failed write left is no record.
      }
      throw new IllegalStateException("record " + sequence + " cannot be read", e);
    }
  }
}
