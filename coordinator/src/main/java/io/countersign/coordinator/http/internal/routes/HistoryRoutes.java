package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.ArchivedRequest;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.JournalEvidence;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.event.MandateState;
import io.countersign.coordinator.internal.event.Moment;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.history.HistoryCsv;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.coordinator.internal.history.HistoryPage;
import io.countersign.coordinator.internal.history.HistoryPager;
import io.countersign.coordinator.internal.history.HistoryQuery;
import io.countersign.coordinator.internal.history.RequestHistory;
import io.countersign.coordinator.internal.history.UsedFormats;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Serves the history of requests, to whichever caller the route before has authenticated.
 *
 * @param disk the executor for blocking reads
 */
record HistoryRoutes(HttpSetup setup, Asker asker, RequestHistory history, Executor disk) {
  /** The header of a page in CSV that has the value of {@code after} for the next. */
  private static final String NEXT = "Countersign-Next";

  private static final String CREDENTIAL = "with which a JWS may serve as a credential";

  static final String GONE =
      " is in an archive that is no longer in the coordinator's journal directory: put it back, or"
          + " run 'countersign audit evidence' on it";

  /**
   * @param request its JWS; empty, like the timeline, if its archive is gone
   */
  record Sheet(HistoryEntry entry, String request, List<Moment> timeline) {}

  /** The file as a string, because its bytes must reach a page unchanged. */
  record EvidenceText(String evidence) {}

  CompletionStage<Reply> list(Request request, String caller, HistoryPager.Sight sight) {
    Map<String, String> parameters = request.query().toMap();
    for (String name : parameters.keySet()) {
      if (request.query().getAll(name).size() > 1) {
        throw Problem.badRequest("give " + Name.printable(name) + " only once");
      }
    }
    String format = parameters.getOrDefault("format", "json");
    if (!List.of("json", "csv").contains(format)) {
      throw Problem.badRequest("format must be json or csv");
    }
    String after = parameters.getOrDefault("after", "");
    List.of("format", "after", "limit", "for").forEach(parameters::remove);
    HistoryPager.Call call;
    try {
      int limit = Routes.limitOf(request, 50, HistoryPage.MOST);
      HistoryQuery query = new HistoryQuery(parameters);
      query.requireKnownIn(setup.ring().snapshot());
      sight.requireKey(parameters.getOrDefault("key", "").strip());
      call = new HistoryPager.Call(query, sight, after, limit);
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest(String.valueOf(e.getMessage()));
    }
    return asker
        .ask(CoordinatorCommand.ListAll::new)
        .thenCompose(list -> available(history.page(caller, list.requests(), call)))
        .thenApply(page ->
            page.orElseThrow(
                () -> Problem.badRequest("after is not of this search: start again without it")))
        .thenApply(page -> format.equals("csv") ? csv(page, after.isEmpty()) : Routes.ok(page));
  }

  /** Answers with the formats of the latest signatures of all requesters. */
  CompletionStage<Reply> formats(String caller) {
    return usedFormats(caller).thenApply(Routes::ok);
  }

  CompletionStage<UsedFormats> usedFormats(String caller) {
    HistoryQuery signed = new HistoryQuery(Map.of("state", RequestView.SIGNED));
    var call = new HistoryPager.Call(signed, HistoryPager.Sight.ALL, "", HistoryPage.MOST);
    return asker
        .ask(CoordinatorCommand.ListAll::new)
        .thenCompose(list -> available(history.page(caller, list.requests(), call)))
        .thenApply(page -> UsedFormats.of(page.orElseThrow().requests()));
  }

  /** Only the first page has the head, so that the pages add up to one file. */
  private static Reply csv(HistoryPage page, boolean first) {
    String text = (first ? HistoryCsv.HEAD : "") + HistoryCsv.lines(page.requests());
    Reply response = Reply.ok("text/csv; charset=UTF-8", text.getBytes(StandardCharsets.UTF_8));
    return page.next().isEmpty() ? response : response.with(NEXT, page.next());
  }

  CompletionStage<Reply> sheet(String id, String node) {
    return ended(id, node)
        .thenApplyAsync(
            ended -> {
              RequestState stored = replayed(ended.events());
              return Routes.ok(
                  new Sheet(
                      ended.entry(),
                      stored.request().map(one -> one.signed().jws().text()).orElse(""),
                      stored.history().timeline().moments()));
            },
            disk);
  }

  /** Evidence yields the signature, so it goes only to a node that has an approver of its key. */
  CompletionStage<Reply> evidence(String id, String node) {
    return evidenceFile(id, node, entry -> requireForConsole(entry, node))
        .thenApply(
            file -> Routes.ok(new EvidenceText(new String(file.octets(), StandardCharsets.UTF_8))));
  }

  /** Answers an approver with the evidence file of a request that their history lists. */
  CompletionStage<Reply> evidenceForCard(String id, String card, HistoryPager.Sight sight) {
    return evidenceFile(id, card, entry -> requireForCard(entry, sight))
        .thenApply(file -> Reply.ok(Reply.JSON, file.octets()));
  }

  private CompletionStage<EvidenceFile> evidenceFile(
      String id, String caller, Consumer<HistoryEntry> requireRights) {
    return ended(id, caller)
        .thenApplyAsync(
            ended -> {
              requireRights.accept(ended.entry());
              if (ended.events().isEmpty()) {
                throw ArchivedReplies.gone(ended.entry());
              }
              return Map.entry(Octets.ofHex(ended.entry().id()), replayed(ended.events()));
            },
            disk)
        .thenCompose(found ->
            list(found.getValue(), caller)
                .thenApplyAsync(list -> evidence(found.getValue(), found.getKey(), list), disk));
  }

  static boolean hasApprover(Ring ring, String node, String key) {
    return Stream.concat(
            ring.agentsAt(node).stream(),
            ring.servedAt(node).stream().flatMap(name -> ring.registrations(name).stream()))
        .anyMatch(one -> !one.revoked() && one.keys().contains(key));
  }

  private static Problem withheld(HistoryEntry entry, String why) {
    return Problem.refused(
        new EvidenceException(
            "request:rights",
            "evidence holds the signature, %s: ask %s for it".formatted(why, entry.requester())),
        Optional.of(Octets.ofHex(entry.id())));
  }

  private static void requireForCard(HistoryEntry entry, HistoryPager.Sight sight) {
    if (!sight.includes(entry.key(), entry.requester())) {
      throw notEnded(entry.id());
    }
    requireShareable(entry);
  }

  private static Problem notEnded(String id) {
    return Problem.notFound("no request " + id + " has ended");
  }

  /** Applies the checks that a console and a card have in common. */
  static void requireShareable(HistoryEntry entry) {
    if (!entry.state().equals(RequestView.SIGNED)) {
      throw Problem.notSigned("the request is " + entry.state(), entry.id());
    }
    NamedFile file = entry.file();
    if (entry.purpose().equals("jws") || (file != null && file.format().equals("jws"))) {
      throw withheld(entry, CREDENTIAL);
    }
  }

  private void requireForConsole(HistoryEntry entry, String node) {
    requireShareable(entry);
    if (!hasApprover(setup.ring(), node, entry.key())) {
      throw withheld(
          entry, "so it is only for a console whose node has an approver of key " + entry.key());
    }
  }

  /** Returns the list of a long batch, which its entries' own events lack. */
  private CompletionStage<Optional<Octets>> list(RequestState stored, String node) {
    Optional<MandateState.Cover> lacking =
        stored.mandate().cover().filter(cover -> cover.content().length() == 0);
    if (lacking.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return available(history.events(node, lacking.get().mandate().id().hex()))
        .thenApplyAsync(
            events ->
                Optional.of(
                    replayed(events)
                        .request()
                        .flatMap(ResolvedRequest::content)
                        .orElseThrow(() -> Problem.notFound("the request's batch" + GONE))),
            disk);
  }

  private EvidenceFile evidence(RequestState stored, Octets id, Optional<Octets> list) {
    JournalEvidence journalled =
        ArchivedRequest.signature(stored, id, setup.ring()).orElseThrow().evidence();
    try {
      EvidenceFile file = journalled.complete(setup.records());
      return list.map(file::withList).orElse(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private RequestState replayed(List<RequestEvent> events) {
    RequestState stored = RequestState.EMPTY;
    for (RequestEvent event : events) {
      stored = stored.apply(event, setup.ring());
    }
    return stored;
  }

  private CompletionStage<RequestHistory.Ended> ended(String id, String node) {
    return available(history.ended(node, Routes.requireId(id)))
        .thenApply(ended -> ended.orElseThrow(() -> notEnded(id)));
  }

  static <T> CompletionStage<T> available(CompletionStage<T> answer) {
    return answer.exceptionally(failure -> {
      Throwable cause =
          failure instanceof CompletionException && failure.getCause() != null
              ? failure.getCause()
              : failure;
      throw cause instanceof RequestHistory.Unavailable
          ? Problem.busy(String.valueOf(cause.getMessage()), Replies.RETRY_AFTER)
          : new CompletionException(cause);
    });
  }
}
