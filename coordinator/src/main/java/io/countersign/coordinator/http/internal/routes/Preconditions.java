package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.GrantView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.request.Slots;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Checks a submission's {@code ifRecord} and {@code ifGrants}. They let a client skip fetching
 * records or grants first: the submission is refused if the client's view is outdated. A record is
 * one version of the ring's configuration. A grant is an approval in advance for a number of
 * signatures. A mandate is a grant or a batch; here it is the grant that the client chose.
 */
record Preconditions(RecordRoutes records, MandateCalls mandates) {
  /**
   * Runs {@code next}, or fails with {@code outdated-record} if the ring has a newer record than
   * the client.
   */
  <T> CompletionStage<T> ifRecord(SubmitBody body, Supplier<CompletionStage<T>> next) {
    if (body.ifRecord().isEmpty()) {
      return next.get();
    }
    return records
        .hasAfter(body.ifRecord().getAsInt())
        .thenCompose(newer -> {
          if (newer) {
            throw Problem.outdated(
                "outdated-record", "the ring has a newer record: fetch it, and submit again");
          }
          return next.get();
        });
  }

  /**
   * Runs {@code next}, or fails with {@code outdated-grants} if the client might now choose another
   * grant.
   */
  <T> CompletionStage<T> ifGrants(
      SignedRequest use, SubmitBody body, Supplier<CompletionStage<T>> next) {
    if (body.ifGrants().isEmpty()) {
      return next.get();
    }
    String chosen =
        body.mandate().orElseThrow(() -> Problem.badRequest("ifGrants needs a mandate")).hex();
    return mandates
        .grants(use.request().requester(), Slots.document(use.request()))
        .thenCompose(grants ->
            tag(grants).equals(body.ifGrants().get())
                    && grants.stream()
                        .noneMatch(grant ->
                            grant.holdsDocument()
                                && grant.key().equals(use.request().key())
                                && !grant.id().equals(chosen))
                ? next.get()
                : ifAccepted(use, next));
  }

  /**
   * Runs {@code next} only if this use of a grant is already open or signed. A client whose answer
   * was lost would otherwise submit again under another grant, and have one document signed twice.
   */
  private <T> CompletionStage<T> ifAccepted(SignedRequest use, Supplier<CompletionStage<T>> next) {
    return mandates
        .inJournal(use.id(), use.request().requester())
        .thenCompose(reply -> {
          if (reply instanceof CoordinatorCommand.Found found
              && (!found.view().over() || found.view().state().equals(RequestView.SIGNED))) {
            return next.get();
          }
          throw Problem.outdated(
              "outdated-grants", "another grant may fit now: list the grants, and submit again");
        });
  }

  /** Returns a text that changes when a grant is added, changes its state, is used up or ends. */
  static String tag(List<GrantView> grants) {
    List<String> states =
        grants.stream()
            .map(grant -> grant.id() + " " + grant.state() + " " + (grant.used() < grant.count()))
            .toList();
    return Octets.of(Json.write(states)).sha256().hex();
  }
}
