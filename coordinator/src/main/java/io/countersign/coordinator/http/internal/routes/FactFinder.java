package io.countersign.coordinator.http.internal.routes;

import akka.actor.typed.ActorRef;
import io.countersign.assessment.internal.NotableRequests;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.DatabaseView;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.Issuer;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.assessment.internal.facts.OpenPgpKeys;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.TooOldNodes;
import io.countersign.assessment.internal.findings.IssuerFindings;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.TokenView;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.ca.AuthoritySurvey;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.custody.RecordProgress;
import io.countersign.coordinator.internal.health.DatabaseWatch;
import io.countersign.coordinator.internal.pause.PauseBoard;
import io.countersign.coordinator.internal.replication.GroupWatch;
import io.countersign.coordinator.internal.request.BlockedRequests;
import io.countersign.coordinator.internal.request.NotableRequestViews;
import io.countersign.coordinator.internal.retention.ArchiveWatch;
import io.countersign.coordinator.internal.retention.ArchivingView;
import io.countersign.coordinator.internal.status.IssuerWatch;
import io.countersign.coordinator.internal.status.SignWatch;
import io.countersign.coordinator.internal.support.ApiPort;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyReceipts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Collects the facts for the coordinator's own assessment. A failed query keeps its last answer.
 */
final class FactFinder {
  /** Half of Prometheus's default scrape timeout. */
  private static final long STORE_SECONDS = 5;

  /** The time that other hosts' nodes get to find a coordinator that has started. */
  private static final Duration RECONNECTING = Duration.ofSeconds(75);

  private final HttpSetup setup;
  private final Asker asker;
  private final TokenRoutes tokens;
  private final Callers callers;
  private final LastKnown<List<CustodyView.Order>> lastOrders =
      new LastKnown<>("resharings", List.of());
  private final LastKnown<List<String>> lastPromised =
      new LastKnown<>("unfinished records", List.of());
  private final LastKnown<List<String>> lastReceipts =
      new LastKnown<>("receipts of backups", List.of());
  private final LastKnown<Map<String, String>> lastBuilds =
      new LastKnown<>("nodes' builds", Map.of());
  private final LastKnown<OpenPgpKeys> lastOpenPgp =
      new LastKnown<>("OpenPGP certificates", OpenPgpKeys.NONE);
  private final LastKnown<LocksView> lastLocks = new LastKnown<>("locks", new LocksView(List.of()));
  private final Map<String, LastKnown<List<TokenView>>> lastTokens = new ConcurrentHashMap<>();
  private final LastKnown<List<RequestView>> lastRequests =
      new LastKnown<>("grants and rebuilds", List.of());
  private final AtomicReference<AuthorityFacts> lastAuthorities =
      new AtomicReference<>(AuthorityFacts.NONE);

  FactFinder(HttpSetup setup, Asker asker, TokenRoutes tokens, Callers callers) {
    this.setup = setup;
    this.asker = asker;
    this.tokens = tokens;
    this.callers = callers;
  }

  /** Returns the facts of the nodes alone, which need no store. */
  CompletionStage<Facts> ofNodes(String requester) {
    return with(
        requester,
        List.of(),
        List.of(),
        List.of(),
        Optional.empty(),
        Map.of(),
        NotableRequests.NONE,
        new ConcurrentSkipListSet<>());
  }

  CompletionStage<Facts> all(String requester) {
    Set<String> unread = new ConcurrentSkipListSet<>();
    CompletableFuture<List<CustodyView.Order>> orders =
        lastOrders.read(
            unread,
            asker
                .ask(CoordinatorCommand.GetCustody::new)
                .thenApply(reply -> ((CoordinatorCommand.Shares) reply).view().orders()));
    CompletableFuture<List<String>> promised =
        lastPromised.read(unread, RecordRoutes.progress(asker).thenApply(RecordProgress::bound));
    CompletableFuture<List<TokenView>> own =
        lastTokens
            .computeIfAbsent(requester, name -> new LastKnown<>("access tokens", List.of()))
            .read(unread, tokens.of(requester));
    Ring ring = setup.ring().snapshot();
    CompletableFuture<OpenPgpKeys> openPgp =
        lastOpenPgp.read(unread, new OpenPgpRoutes(asker.system(), ring).keys());
    CompletionStage<AuthorityFacts> authorities =
        AuthoritySurvey.of(CaService.get(asker.system()), ring)
            .thenApply(found -> lastAuthorities.updateAndGet(found::or))
            .thenCombine(database().thenApply(Observed::of), AuthorityFacts::with)
            .thenCombine(openPgp.thenApply(Observed::of), AuthorityFacts::withOpenPgp);
    List<Issuer> issuers = IssuerWatch.get(asker.system()).issuers(IssuerFindings.identities(ring));
    CompletableFuture<List<String>> receipts =
        lastReceipts.read(unread, new ReceiptRoutes(CaService.get(asker.system()), ring).texts());
    CompletableFuture<Map<String, String>> builds =
        lastBuilds.read(unread, asker.ask(CoordinatorCommand.GetBuilds::new));
    CompletableFuture<List<RequestView>> requests = lastRequests.read(unread, requests());
    return CompletableFuture.allOf(builds, requests, orders, promised, own, receipts, openPgp)
        .thenCompose(done ->
            with(
                requester,
                orders.join(),
                promised.join(),
                own.join(),
                Optional.of(signs()),
                builds.join(),
                oversight(requests.join(), requester),
                unread))
        .thenCombine(authorities, (facts, found) -> facts.with(found, issuers))
        .thenApply(facts -> facts.with(coordinators()))
        .thenCombine(
            orElse(asker.ask(CoordinatorCommand.GetFormatVersions::new), Map.of()),
            (facts, versions) ->
                facts.withTooOld(TooOldNodes.of(ring, versions, builds.join(), List.of())))
        .thenApply(facts -> facts.withPauses(PauseBoard.get(asker.system()).views()))
        .thenCombine(receipts, (facts, texts) -> facts.with(CopyReceipts.NONE.with(ring, texts)));
  }

  private CompletionStage<Facts> with(
      String requester,
      List<CustodyView.Order> orders,
      List<String> promised,
      List<TokenView> own,
      Optional<SignsOfLife> signs,
      Map<String, String> builds,
      NotableRequests oversight,
      Set<String> unread) {
    return asker
        .ask((ActorRef<StatusView> to) -> new CoordinatorCommand.GetStatus(requester, to))
        .thenCombine(
            lastLocks.read(unread, asker.ask(CoordinatorCommand.GetLocks::new)),
            (status, locks) ->
                new Facts(
                    setup.ring().snapshot(),
                    Instant.ofEpochSecond(status.time()),
                    Optional.of(
                        new Facts.Reports(
                            status,
                            locks,
                            orders,
                            promised,
                            archiving().failure(),
                            signs,
                            List.copyOf(unread),
                            builds,
                            oversight)),
                    own));
  }

  CompletionStage<NotableRequests> oversight(String requester) {
    return requests().thenApply(all -> oversight(all, requester));
  }

  private NotableRequests oversight(List<RequestView> requests, String requester) {
    return NotableRequestViews.of(requests, setup.ring(), requester)
        .with(BlockedRequests.get(asker.system()).oldestOfEachKey());
  }

  private CompletionStage<List<RequestView>> requests() {
    return asker
        .ask(CoordinatorCommand.ListAll::new)
        .thenApply(CoordinatorCommand.RequestList::requests);
  }

  SignsOfLife signs() {
    SignsOfLife probed = SignWatch.get(asker.system()).signs();
    SignsOfLife known =
        new SignsOfLife(
                callers.signs(setup.ring()).signs(),
                probed.deviceTokens(),
                ApiPort.get(asker.system()).throttle().flood().stream().toList(),
                probed.clocks())
            .with(probed.signs());
    return Duration.ofSeconds(asker.system().uptime()).compareTo(RECONNECTING) < 0
            && !RingKind.of(setup.ring()).isOnOneMachine()
        ? known.with(List.of(new SignOfLife(setup.coordinator(), SignOfLife.STARTING, 0, "")))
        : known;
  }

  CompletionStage<DatabaseView> database() {
    return DatabaseWatch.get(asker.system()).view();
  }

  CoordinatorReport coordinators() {
    return GroupWatch.get(asker.system()).report(setup.coordinator());
  }

  ArchivingView archiving() {
    return ArchiveWatch.get(asker.system()).view();
  }

  static <T> CompletableFuture<T> orElse(CompletionStage<T> wanted, T instead) {
    return wanted
        .toCompletableFuture()
        .orTimeout(STORE_SECONDS, TimeUnit.SECONDS)
        .exceptionally(failure -> instead);
  }
}
