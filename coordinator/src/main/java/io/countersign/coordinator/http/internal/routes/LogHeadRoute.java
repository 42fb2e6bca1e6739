package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.onPost;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The route {@code /v1/log-head}, by which the ring witnesses a service's audit log. */
record LogHeadRoute(Ring ring, Asker asker, BodyReader bodies, Callers callers) {
  Route of(Request request, String caller) {
    return onPost(() -> {
      callers.reported(caller, request.query().get("state").orElse(""));
      return bodies.read(request, HeadStatement.class).thenCompose(head -> report(caller, head));
    });
  }

  private CompletionStage<Reply> report(String caller, HeadStatement head) {
    if (!head.equals(HeadStatement.NONE)
        && ring.party(caller)
            .filter(party -> party.role() == Role.SERVICE)
            .filter(head::saidBy)
            .isEmpty()) {
      throw Problem.badRequest(
          "only a service reports a log head, signed with its own identity key");
    }
    return asker
        .ask((ActorRef<List<HeadStatement>> to) ->
            new CoordinatorCommand.ReportHead(caller, head, to))
        .thenApply(heads -> Routes.ok(Map.of("heads", heads)));
  }
}
