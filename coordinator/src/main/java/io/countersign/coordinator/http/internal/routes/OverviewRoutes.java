package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.path;
import static io.countersign.coordinator.http.internal.routes.Route.pathEnd;
import static io.countersign.coordinator.http.internal.routes.Route.pathPrefix;

import akka.actor.typed.ActorRef;
import io.countersign.assessment.internal.facts.OpenPgpKeys;
import io.countersign.assessment.internal.protections.Protections;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.history.HistoryPager.Sight;
import io.countersign.coordinator.internal.history.UsedFormats;
import io.countersign.coordinator.internal.status.Activity;
import io.countersign.coordinator.internal.status.Expiries;
import io.countersign.coordinator.internal.status.Overview;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Serves {@code /v1/overview} to the nodes of web consoles. It only reads. Signatures and documents
 * appear only as far as evidence or the CA database holds them.
 */
record OverviewRoutes(
    HttpSetup setup,
    Asker asker,
    FactFinder facts,
    DelegationRoutes delegations,
    CaRoutes authority,
    HistoryRoutes history) {
  private static final int PAGE_MAX = 200;

  /**
   * @param next the value of {@code after} for the next page; empty on the last
   */
  record Page(List<RequestView> requests, int total, String next) {}

  static boolean isOverview(Request request) {
    List<String> path = request.segments();
    return path.size() > 1 && path.subList(0, 2).equals(List.of("v1", "overview"));
  }

  Route routes(Request request) {
    return concat(
        pathEnd(() -> onGet(this::ring)),
        path("requests", () -> onGet(() -> requests(request))),
        path("requests/ID", id -> onGet(() -> timeline(id))),
        path("history", () -> onGet(() -> history.list(request, node(request), Sight.ALL))),
        path("history/ID", id -> onGet(() -> history.sheet(id, node(request)))),
        path("history/ID/evidence", id -> onGet(() -> history.evidence(id, node(request)))),
        new OpenPgpRoutes(asker.system(), setup.ring()).read(),
        path("activity", () -> onGet(() -> activity(request))),
        pathPrefix(
            "keys/NAME", name -> authority.reads(request, () -> Routes.key(setup.ring(), name))),
        path("protections", () -> onGet(() -> protections(request))),
        path("expiries", () -> onGet(this::expiries)));
  }

  private String node(Request request) {
    return ClientIdentity.console(request, setup.ring());
  }

  private CompletionStage<Reply> ring() {
    return facts
        .all("")
        .thenCombine(
            asker.ask(CoordinatorCommand.GetTally::new),
            (found, counts) -> Overview.of(found, counts.nodes()))
        .thenApply(Routes::ok);
  }

  private CompletionStage<Reply> protections(Request request) {
    return facts
        .all("")
        .thenCombine(
            FactFinder.orElse(history.usedFormats(node(request)), new UsedFormats(Map.of())),
            (found, used) -> Routes.ok(Protections.of(found, used.keys())));
  }

  private CompletionStage<Reply> requests(Request request) {
    int limit = Routes.limitOf(request, 50, PAGE_MAX);
    Optional<String> after =
        request.query().get("after").filter(id -> !id.isEmpty()).map(Routes::requireId);
    return asker
        .ask(CoordinatorCommand.ListAll::new)
        .thenApply(list -> Routes.ok(page(list.requests(), after, limit)));
  }

  private static Page page(List<RequestView> all, Optional<String> after, int limit) {
    List<RequestView> shown = RequestRoutes.page(all, after, limit + 1).requests();
    return shown.size() > limit
        ? new Page(shown.subList(0, limit), all.size(), shown.get(limit - 1).id())
        : new Page(shown, all.size(), "");
  }

  private CompletionStage<Reply> timeline(String id) {
    Octets known = Octets.ofHex(Routes.requireId(id));
    return asker
        .ask((ActorRef<CoordinatorCommand.Reply> to) ->
            new CoordinatorCommand.ShowTimeline(known, to))
        .thenApply(reply -> {
          if (reply instanceof CoordinatorCommand.NotFound) {
            throw Problem.notFound("no request " + id + ": it may have been archived");
          }
          return Routes.ok(reply);
        });
  }

  private CompletionStage<Reply> activity(Request request) {
    String text = request.query().get("step").orElse("60");
    Activity.Step step =
        Activity.Step.of(text)
            .orElseThrow(() ->
                Problem.badRequest(
                    "step must be 60 or 3600 seconds, got '" + Name.printable(text) + "'"));
    return asker
        .ask((ActorRef<Activity.Series> to) -> new CoordinatorCommand.GetActivity(step, to))
        .thenApply(Routes::ok);
  }

  private CompletionStage<Reply> expiries() {
    return delegations
        .all()
        .thenCombine(
            authority.authorities(),
            (given, authorities) ->
                Expiries.of(setup.ring().snapshot(), given, authorities, setup.clock().instant()))
        .thenCombine(
            new OpenPgpRoutes(asker.system(), setup.ring())
                .keys()
                .exceptionally(reportedByStatus -> OpenPgpKeys.NONE),
            Expiries::with)
        .thenApply(Routes::ok);
  }
}
