package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.FactFinder.orElse;

import akka.actor.typed.ActorRef;
import io.countersign.assessment.internal.facts.CoordinatorMargin;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.assessment.internal.findings.FindingMetric;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CountsView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.web.internal.Reply;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Serves {@code GET /v1/metrics}. A failing store costs only its own metrics, not the scrape. */
record MetricsRoute(
    Ring ring, Asker asker, FactFinder facts, CaService authority, DelegationRoutes delegations) {
  CompletionStage<Reply> answer(String requester) {
    Ring now = ring.snapshot();
    CompletionStage<List<MetricSnapshot>> stored =
        orElse(
                authority.lookUp(database -> ExpiryMetrics.ofCa(ExpiryMetrics.read(database, now))),
                ExpiryMetrics.caDown())
            .thenCombine(
                orElse(delegations.all().thenApply(ExpiryMetrics::ofDelegations), List.of()),
                MetricsRoute::both);
    return facts.all(requester).thenCombine(stored, this::answer).thenCompose(answer -> answer);
  }

  private CompletionStage<Reply> answer(Facts found, List<MetricSnapshot> stored) {
    StatusView status = found.reports().orElseThrow().status();
    return asker
        .ask((ActorRef<CountsView> to) -> new CoordinatorCommand.GetTally(to))
        .thenApply(counts -> Metrics.text(status, counts, both(stored, of(found))))
        .thenApply(Metrics::response);
  }

  private static List<MetricSnapshot> of(Facts found) {
    Ring ring = found.ring();
    Facts.Reports reports = found.reports().orElseThrow();
    Assessment assessment = Assessment.of(found);
    return Stream.of(
            List.<MetricSnapshot>of(
                FindingMetric.of(assessment.findings()),
                FindingMetric.ofPauses(found.pauses()),
                FindingMetric.ofNodes(assessment.parties())),
            Metrics.ofKeys(assessment.margins(), reports, ring),
            Metrics.ofLosses(
                new CoordinatorMargin(assessment.parties(), found.coordinators()),
                assessment.sites()),
            Metrics.ofCopies(CopyState.best(found.copies())),
            Metrics.ofPromises(reports.promised()),
            ExpiryMetrics.ofTokens(found.tokens()),
            Metrics.ofGuards(
                ring.inForce(Role.DEVICE).stream()
                    .flatMap(device -> ring.guard(device.name()).stream())
                    .toList()))
        .flatMap(List::stream)
        .toList();
  }

  private static List<MetricSnapshot> both(List<MetricSnapshot> one, List<MetricSnapshot> other) {
    return Stream.concat(one.stream(), other.stream()).toList();
  }
}
