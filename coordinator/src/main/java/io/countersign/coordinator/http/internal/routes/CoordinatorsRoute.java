package io.countersign.coordinator.http.internal.routes;

import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Serves {@code GET /v1/coordinators}, the state of each coordinator, to callers with a requester's
 * or a coordinator's certificate. A standby serves it too, because the report matters most while no
 * coordinator serves.
 *
 * @param others answers all other calls
 */
public record CoordinatorsRoute(
    Ring ring, Supplier<CoordinatorReport> report, ApiServer.Handler others)
    implements ApiServer.Handler {
  @Override
  public CompletionStage<Reply> answer(Request request) {
    return request.isGet() && request.path().equals(CoordinatorReport.PATH) && mayRead(request)
        ? CompletableFuture.completedFuture(Routes.ok(report.get()))
        : others.answer(request);
  }

  private boolean mayRead(Request request) {
    return ClientIdentity.party(request.peer(), ring)
        .filter(party -> !party.revoked())
        .filter(party -> party.role() == Role.REQUESTER || party.role() == Role.COORDINATOR)
        .isPresent();
  }
}
