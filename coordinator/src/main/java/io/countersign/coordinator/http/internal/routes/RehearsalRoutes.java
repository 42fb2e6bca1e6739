package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Serves {@code /v1/rehearsal} to requesters and {@code /v1/inbox/rehearsal} to approvers. */
record RehearsalRoutes(Asker asker, BodyReader bodies, AgentCalls calls) {
  private static final int MAX_ANSWER_CHARS = 4096;

  Route ofRequester(Request request, String requester) {
    return onPost(
        () -> bodies.read(request, Question.class).thenCompose(body -> ask(requester, body)));
  }

  private CompletionStage<Reply> ask(String requester, Question question) {
    if (!question.wellFormed()) {
      throw Problem.badRequest("a question needs a party, and a challenge of 32 bytes");
    }
    return asker
        .ask((ActorRef<Answer> to) -> new CoordinatorCommand.Rehearse(requester, question, to))
        .thenApply(Routes::ok);
  }

  Route ofCard(Request request, Optional<String> card) {
    return concat(
        onGet(() -> waiting(calls.caller(request, Optional.empty()), Optional.empty())),
        onPost(() ->
            bodies
                .read(request, card, InboxRoutes.EvidenceBody.class)
                .thenCompose(body -> answered(request, body.evidence()))));
  }

  private CompletionStage<Reply> answered(Request request, String text) {
    String agent = calls.caller(request, Optional.of(text));
    if (text.length() > MAX_ANSWER_CHARS) {
      throw Problem.badRequest("an answer has at most " + MAX_ANSWER_CHARS + " characters");
    }
    try {
      Answer answer = Json.read("rehearsal", text.getBytes(StandardCharsets.UTF_8), Answer.class);
      return waiting(agent, Optional.of(answer));
    } catch (EvidenceException e) {
      throw Problem.badRequest(String.valueOf(e.getMessage()));
    }
  }

  private CompletionStage<Reply> waiting(String agent, Optional<Answer> answer) {
    return asker
        .ask(
            (ActorRef<List<Question>> to) -> new CoordinatorCommand.RehearseCard(agent, answer, to))
        .thenApply(questions -> Routes.ok(Map.of("questions", questions)));
  }
}
