package io.countersign.coordinator.http.internal.routes;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.Admission;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.SigningInput;
import io.countersign.coordinator.internal.pause.PauseBoard;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Admits a signed request and passes it to the coordinator, on whichever route it arrived. */
final class Submissions {
  /** The checks that a request can pass when it is made, and fail later. */
  private static final Set<String> OVERTAKEN =
      Set.of("request:expired", "oidc:key", "oidc:signature", "oidc:claim", "oidc:audience");

  /** The checks that an entry of a batch fails if it was signed in a slice. */
  private static final Set<String> SIGNED_BEFORE =
      Set.of("mandate:slot-used", "mandate:ended", Pause.CHECK);

  private final HttpSetup setup;
  private final Asker asker;
  private final ArchivedReplies archives;
  private final MandateCalls mandates;
  private final RequestLookup lookup;
  private final Preconditions preconditions;

  Submissions(
      HttpSetup setup, RequestLookup lookup, MandateCalls mandates, Preconditions preconditions) {
    this.setup = setup;
    this.asker = lookup.asker();
    this.archives = lookup.archives();
    this.mandates = mandates;
    this.lookup = lookup;
    this.preconditions = preconditions;
  }

  /** Submits a request without waiting for it. */
  CompletionStage<RequestView> accept(SubmitBody body, String requester) {
    return submitIfAdmitted(admitted(body, requester), body, Duration.ZERO)
        .thenApply(Submitted::view);
  }

  /**
   * Admits a request and submits it. One that has ended is returned instead if time has overtaken
   * it, so that its signature can be collected after its validity, or after its issuer's key.
   *
   * @param visible tells whether the caller may see a request of its requester
   */
  CompletionStage<Submitted> ifAdmitted(
      SubmitBody body,
      String requester,
      Predicate<SignedRequest> visible,
      Function<SignedRequest, CompletionStage<Submitted>> submit) {
    return preconditions.ifRecord(body, () -> admit(body, requester, visible, submit));
  }

  private CompletionStage<Submitted> admit(
      SubmitBody body,
      String requester,
      Predicate<SignedRequest> visible,
      Function<SignedRequest, CompletionStage<Submitted>> submit) {
    SignedRequest signed;
    try {
      signed = admitted(body, requester);
    } catch (Problem problem) {
      if (!problem.hasCheck(OVERTAKEN)) {
        throw problem;
      }
      Octets id = Admission.idOf(body.request()).orElseThrow();
      return asker
          .ask((ActorRef<CoordinatorCommand.Reply> to) ->
              new CoordinatorCommand.Show(id, requester, Duration.ZERO, to))
          .thenCompose(reply -> archives.orArchived(reply, requester))
          .thenApply(reply -> {
            if (reply instanceof CoordinatorCommand.Found found
                && found.view().over()
                && visible.test(found.request())) {
              return submitted(found);
            }
            throw problem;
          });
    }
    return submit.apply(signed);
  }

  private SignedRequest admitted(SubmitBody body, String requester) {
    SignedRequest signed;
    try {
      signed =
          Admission.check(body.request(), body.content(), setup.ring(), setup.clock().instant());
    } catch (EvidenceException e) {
      throw Problem.refused(e, Admission.idOf(body.request()));
    }
    if (!signed.request().requester().equals(requester)) {
      throw Problem.notYourRequest(
          "the request is signed by "
              + signed.request().requester()
              + ", but the caller is "
              + requester,
          signed.id());
    }
    return signed;
  }

  CompletionStage<Submitted> submitIfAdmitted(
      SignedRequest signed, SubmitBody body, Duration waitFor) {
    Optional<Pause> pause =
        PauseBoard.get(asker.system())
            .book()
            .stopping(setup.ring(), signed.request(), body.content());
    if (pause.isPresent()) {
      return knownOrRefused(signed, new EvidenceException(Pause.CHECK, pause.get().refusal()));
    }
    return refusalByCa(signed, body)
        .thenCompose(why ->
            why.isPresent()
                ? knownOrRefused(signed, why.get())
                : preconditions.ifGrants(signed, body, () -> submit(signed, body, waitFor)));
  }

  /** Returns why the CA database refuses a verified request. */
  private CompletionStage<Optional<EvidenceException>> refusalByCa(
      SignedRequest signed, SubmitBody body) {
    return setup
        .ring()
        .key(signed.request().key())
        .flatMap(key -> SigningInput.of(key, signed, body.content()))
        .map(input -> CaService.get(asker.system()).refusal(input))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
  }

  /**
   * Handles a check that may pass at one time and fail at another: refuses a new request, but
   * returns one that was accepted before (I6).
   */
  private CompletionStage<Submitted> knownOrRefused(SignedRequest signed, EvidenceException why) {
    return asker
        .ask((ActorRef<CoordinatorCommand.Reply> replyTo) ->
            new CoordinatorCommand.Show(
                signed.id(), signed.request().requester(), Duration.ZERO, replyTo))
        .thenCompose(reply ->
            SIGNED_BEFORE.contains(why.check())
                ? archives.orArchived(reply, signed.request().requester())
                : CompletableFuture.completedFuture(reply))
        .thenApply(reply -> {
          if (reply instanceof CoordinatorCommand.NotFound) {
            throw Problem.refused(why, Optional.of(signed.id()));
          }
          return submitted(reply);
        });
  }

  private CompletionStage<Submitted> submit(
      SignedRequest signed, SubmitBody body, Duration waitFor) {
    boolean isUse = body.mandate().isPresent();
    if (isUse ? !body.approvals().isEmpty() : body.slot().isPresent()) {
      throw Problem.badRequest("a slot needs a mandate, and a mandate excludes approvals");
    }
    if (Slice.isOrder(signed.request()) && body.slot().isEmpty()) {
      throw Problem.badRequest("a slice needs its batch as the mandate, and its first slot");
    }
    List<SignedApproval> approvals;
    try {
      if (isUse && body.slot().isEmpty()) {
        KeySignatures.requireGrantable(setup.ring(), signed.request(), body.content());
        Comparison.of(setup.ring(), signed.request()).requireGrantable();
      }
      Admission.limits(signed, body.content(), setup.ring(), setup.clock().instant());
      approvals =
          Admission.approvals(body.approvals(), signed, setup.ring(), setup.clock().instant());
      approvals.forEach(Comparison.of(setup.ring(), signed, body.content())::require);
    } catch (EvidenceException e) {
      return knownOrRefused(signed, e);
    }
    return archives
        .unlessArchived(signed, () -> send(signed, body, approvals))
        .thenCompose(reply -> answer(signed, reply, waitFor));
  }

  private CompletionStage<CoordinatorCommand.Reply> send(
      SignedRequest signed, SubmitBody body, List<SignedApproval> approvals) {
    if (body.mandate().isPresent()) {
      return mandates.submitUse(signed, body);
    }
    if (Mandate.isMandate(signed.request())) {
      return mandates.submit(signed, body, approvals);
    }
    return asker.ask((ActorRef<CoordinatorCommand.Reply> replyTo) ->
        new CoordinatorCommand.Submit(signed, body.content().orElse(null), approvals, replyTo));
  }

  private CompletionStage<Submitted> answer(
      SignedRequest signed, CoordinatorCommand.Reply reply, Duration waitFor) {
    if (reply instanceof CoordinatorCommand.NotTaken no) {
      return knownOrRefused(signed, no.why());
    }
    return reply instanceof CoordinatorCommand.Accepted && !waitFor.isZero()
        ? lookup
            .found(signed.id(), signed.request().requester(), waitFor)
            .thenApply(found -> new Submitted(RequestLookup.whole(found), found.view().over()))
        : CompletableFuture.completedFuture(submitted(reply));
  }

  private static Submitted submitted(CoordinatorCommand.Reply reply) {
    return reply instanceof CoordinatorCommand.Accepted accepted
        ? new Submitted(accepted.view(), /* known= */ false)
        : new Submitted(RequestLookup.whole(RequestLookup.found(reply)), /* known= */ true);
  }

  /**
   * The result of a submission.
   *
   * @param known true if the request was accepted earlier or has already ended
   */
  record Submitted(RequestView view, boolean known) {
    Reply response() {
      return known
          ? Routes.ok(view)
          : Routes.json(202, view).with("Location", "/v1/requests/" + view.id());
    }
  }
}
