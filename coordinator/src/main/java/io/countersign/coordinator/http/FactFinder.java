package io.countersign.coordinator.http;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.TokenView;
import io.countersign.coordinator.internal.assessment.AuthorityFacts;
import io.countersign.coordinator.internal.assessment.Facts;
import io.countersign.coordinator.internal.assessment.IssuerFindings;
import io.countersign.coordinator.internal.ca.AuthoritySurvey;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.custody.RecordProgress;
import io.countersign.coordinator.internal.retention.ArchiveWatch;
import io.countersign.coordinator.internal.retention.ArchivingView;
import io.countersign.coordinator.internal.status.IssuerWatch;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyReceipts;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Collects the facts for the coordinator's own assessment. A failing store costs only its own. */
record FactFinder(HttpSetup setup, Asker asker, TokenRoutes tokens) {
  /** Half of Prometheus's default scrape timeout. */
  private static final long STORE_SECONDS = 5;

  /** Returns the facts of the nodes alone, which need no store. */
  CompletionStage<Facts> ofNodes(String requester) {
    return with(requester, List.of(), List.of(), List.of());
  }

  CompletionStage<Facts> all(String requester) {
    CompletableFuture<List<CustodyView.Order>> orders =
        orElse(
            asker
                .ask(CoordinatorCommand.GetCustody::new)
                .thenApply(reply -> ((CoordinatorCommand.Shares) reply).view().orders()),
            List.of());
    CompletableFuture<List<String>> promised =
        orElse(RecordRoutes.progress(asker).thenApply(RecordProgress::bound), List.of());
    CompletableFuture<List<TokenView>> own = orElse(tokens.of(requester), List.of());
    Ring ring = setup.ring().snapshot();
    CompletionStage<AuthorityFacts> authorities =
        AuthoritySurvey.of(CaService.get(asker.system()), ring);
    List<IssuerFindings.Issuer> issuers =
        IssuerWatch.get(asker.system()).issuers(IssuerFindings.identities(ring));
    return CompletableFuture.allOf(orders, promised, own)
        .thenCompose(done -> with(requester, orders.join(), promised.join(), own.join()))
        .thenCombine(authorities, (facts, found) -> facts.with(found, issuers))
        .thenCombine(
            orElse(
                new ReceiptRoutes(CaService.get(asker.system()), ring).texts(), List.<String>of()),
            (facts, texts) -> facts.with(CopyReceipts.NONE.with(ring, texts)));
  }

  private CompletionStage<Facts> with(
      String requester,
      List<CustodyView.Order> orders,
      List<String> promised,
      List<TokenView> own) {
    return asker
        .ask((ActorRef<StatusView> to) -> new CoordinatorCommand.GetStatus(requester, to))
        .thenCombine(
            orElse(asker.ask(CoordinatorCommand.GetLocks::new), new LocksView(List.of())),
            (status, locks) ->
                new Facts(
                    setup.ring().snapshot(),
                    Instant.ofEpochSecond(status.time()),
                    Optional.of(
                        new Facts.Reports(status, locks, orders, promised, archiving().failure())),
                    own));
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
