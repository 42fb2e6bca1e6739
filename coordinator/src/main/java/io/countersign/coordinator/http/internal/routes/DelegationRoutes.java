package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;
import static io.countersign.coordinator.http.internal.routes.Route.path;
import static io.countersign.coordinator.http.internal.routes.Route.pathEnd;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.delegation.Authority;
import io.countersign.coordinator.internal.delegation.DelegationBook;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.coordinator.internal.delegation.DelegationViews;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Serves {@code /v1/delegations} to requesters and {@code /v1/inbox/delegations} to approvers. */
record DelegationRoutes(HttpSetup setup, Asker asker, BodyReader bodies, AgentCalls calls) {

  Route ofRequester() {
    return onGet(() -> list(view -> true));
  }

  Route ofCard(Request request, Optional<String> card) {
    return concat(
        pathEnd(() -> onGet(() -> listOf(calls.caller(request, Optional.empty())))),
        pathEnd(() -> onPost(() -> change(request, card, false))),
        path("revocation", () -> onPost(() -> change(request, card, true))));
  }

  /** Returns the authority of a caller who acts for a principal, or fails with the reason. */
  CompletionStage<Authority> authority(String caller, String principal) {
    return book(CoordinatorCommand.GetDelegations::new)
        .thenApply(book -> {
          try {
            return Authority.required(
                caller, principal, book, setup.ring().snapshot(), setup.clock().instant());
          } catch (EvidenceException e) {
            throw Problem.refused(e, Optional.empty());
          }
        });
  }

  private CompletionStage<Reply> listOf(String agent) {
    return list(view -> view.principal().equals(agent) || view.delegates().contains(agent));
  }

  private CompletionStage<Reply> list(Predicate<DelegationView> shown) {
    return all().thenApply(all -> answer(all.stream().filter(shown).toList()));
  }

  CompletionStage<List<DelegationView>> all() {
    return book(CoordinatorCommand.GetDelegations::new)
        .thenApply(
            book -> DelegationViews.all(book, setup.ring().snapshot(), setup.clock().instant()));
  }

  private CompletionStage<Reply> change(Request request, Optional<String> card, boolean revokes) {
    return bodies
        .read(request, card, InboxRoutes.EvidenceBody.class)
        .thenCompose(body -> change(request, revokes, body.evidence()));
  }

  private CompletionStage<Reply> change(Request request, boolean revokes, String text) {
    String agent = calls.caller(request, Optional.of(text));
    return book(to -> new CoordinatorCommand.ChangeDelegation(agent, revokes, text, to))
        .thenApply(book ->
            book.find(
                    revokes
                        ? Revocation.read(text).certificate()
                        : DelegationCertificate.read(text).id())
                .orElseThrow())
        .thenApply(
            entry -> DelegationViews.of(entry, setup.ring().snapshot(), setup.clock().instant()))
        .thenApply(view -> answer(List.of(view)));
  }

  private static Reply answer(List<DelegationView> views) {
    return Routes.ok(new DelegationView.Listing(views));
  }

  private CompletionStage<DelegationBook> book(
      Function<ActorRef<CoordinatorCommand.Reply>, CoordinatorCommand> message) {
    return asker
        .ask(message)
        .thenApply(reply -> {
          if (reply instanceof CoordinatorCommand.NotTaken no) {
            throw Problem.refused(no.why(), Optional.empty());
          }
          return ((CoordinatorCommand.Delegated) reply).book();
        });
  }
}
