package io.countersign.coordinator.http.internal.routes;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.VerifiedSignature;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Finds one of a requester's requests, at the coordinator or else in the archive. */
record RequestLookup(Asker asker, ArchivedReplies archives) {
  CompletionStage<CoordinatorCommand.Found> found(Octets id, String requester, Duration waitFor) {
    return asker
        .ask(
            (ActorRef<CoordinatorCommand.Reply> replyTo) ->
                new CoordinatorCommand.Show(id, requester, waitFor, replyTo),
            waitFor)
        .thenCompose(reply -> archives.orArchived(reply, requester))
        .thenApply(RequestLookup::found);
  }

  /**
   * @throws Problem {@code not-found}
   */
  static CoordinatorCommand.Found found(CoordinatorCommand.Reply reply) {
    if (reply instanceof CoordinatorCommand.Found found) {
      return found;
    }
    if (reply instanceof CoordinatorCommand.NotFound notFound) {
      throw Problem.notFound("no request " + notFound.id() + " of yours");
    }
    throw Problem.internal();
  }

  /** Returns the view with the signature, if any, which saves the client a second call. */
  static RequestView whole(CoordinatorCommand.Found found) {
    return found.signature().map(signature -> signature.addedTo(found.view())).orElse(found.view());
  }

  /**
   * @throws Problem {@code not-signed}
   */
  static VerifiedSignature signed(CoordinatorCommand.Found found) {
    return found
        .signature()
        .orElseThrow(
            () -> Problem.notSigned("the request is " + found.view().state(), found.view().id()));
  }
}
