package io.countersign.coordinator.http.internal.routes;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.Admission;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.GrantView;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.request.MandateEnd;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.software.RunningBuild;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The calls below {@code /v1/requests} that concern batches and grants. */
final class MandateCalls {
  private final Ring ring;
  private final Asker asker;
  private final ArchivedReplies archives;

  /** The body of {@code POST /v1/requests/ID/end}. */
  record EndBody(String statement) {}

  /** The answer of {@code GET /v1/requests/grants}. */
  record GrantsBody(List<GrantView> grants, String tag) {}

  MandateCalls(Ring ring, Asker asker, ArchivedReplies archives) {
    this.archives = archives;
    this.ring = ring;
    this.asker = asker;
  }

  /** Submits a batch or grant. */
  CompletionStage<CoordinatorCommand.Reply> submit(
      SignedRequest signed, SubmitBody body, List<SignedApproval> approvals) {
    return asker.ask((ActorRef<CoordinatorCommand.Reply> replyTo) ->
        new CoordinatorCommand.Submit(signed, body.content().orElse(null), approvals, replyTo));
  }

  /**
   * Submits a use. One that was accepted before is returned as it is, and takes no slot. The caller
   * has ruled out the archives, whose one thread could not keep up with a batch.
   */
  CompletionStage<CoordinatorCommand.Reply> submitUse(SignedRequest signed, SubmitBody body) {
    return inJournal(signed.id(), signed.request().requester())
        .thenCompose(known ->
            known instanceof CoordinatorCommand.Found
                ? CompletableFuture.completedFuture(known)
                : submitNewUse(signed, body));
  }

  private CompletionStage<CoordinatorCommand.Reply> submitNewUse(
      SignedRequest signed, SubmitBody body) {
    return whyNoSlice(signed.request())
        .thenCompose(why ->
            why.isPresent()
                ? CompletableFuture.completedFuture(new CoordinatorCommand.NotTaken(why.get()))
                : asker.ask((ActorRef<CoordinatorCommand.Reply> replyTo) ->
                    new CoordinatorCommand.SubmitUse(
                        signed,
                        body.content().orElse(null),
                        body.mandate().orElseThrow(),
                        body.slot(),
                        replyTo)));
  }

  /**
   * Refuses a slice in the middle of an update. A device of release 0.8.0 would count it as a
   * threat, and devices report only their build.
   */
  private CompletionStage<Optional<EvidenceException>> whyNoSlice(SigningRequest use) {
    if (!Slice.isOrder(use)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return asker
        .ask(CoordinatorCommand.GetBuilds::new)
        .thenApply(builds ->
            ring.key(use.key()).orElseThrow().record().devices().stream()
                .map(KeyRecord.Device::name)
                .filter(device ->
                    !ring.revokes(device)
                        && !RunningBuild.hash().startsWith(builds.getOrDefault(device, "")))
                .findFirst()
                .map(device ->
                    new EvidenceException(
                        "mandate:build",
                        device
                            + " runs another build than the coordinator: send the entries alone until it is updated")));
  }

  /** Ends the batch or grant that was found for its requester. */
  CompletionStage<CoordinatorCommand.Reply> end(SignedRequest mandate, EndBody body) {
    try {
      MandateEnd.verify(body.statement(), mandate, ring);
    } catch (EvidenceException e) {
      throw Problem.refused(e, Optional.of(mandate.id()));
    }
    return asker.ask((ActorRef<CoordinatorCommand.Reply> replyTo) ->
        new CoordinatorCommand.EndMandate(
            mandate.id(), mandate.request().requester(), body.statement(), replyTo));
  }

  CompletionStage<Reply> grants(Request request, String requester) {
    String document = request.query().get("document").orElse("");
    return grants(requester, document)
        .thenApply(all -> Routes.ok(new GrantsBody(all, Preconditions.tag(all))));
  }

  CompletionStage<List<GrantView>> grants(String requester, String document) {
    return asker
        .ask((ActorRef<CoordinatorCommand.Reply> replyTo) ->
            new CoordinatorCommand.ListGrants(requester, document, replyTo))
        .thenApply(reply -> ((CoordinatorCommand.Grants) reply).grants());
  }

  /** Adds the list of a long batch to the evidence of one of its entries. */
  CompletionStage<EvidenceFile> withList(EvidenceFile file) {
    Optional<Use> lacking = file.use().filter(use -> use.content().length() == 0);
    if (lacking.isEmpty()) {
      return CompletableFuture.completedFuture(file);
    }
    Use use = lacking.get();
    Octets id = Admission.idOf(use.parent()).orElseThrow();
    return show(id, SignedRequest.again(use.parent()).requester())
        .thenApply(reply -> {
          if (reply instanceof CoordinatorCommand.Found batch && batch.content().isPresent()) {
            return file.withList(batch.content().get());
          }
          throw Problem.notFound(
              "the evidence needs the batch " + id.hex() + ", which is no longer in the journal");
        });
  }

  private CompletionStage<CoordinatorCommand.Reply> show(Octets id, String requester) {
    return inJournal(id, requester).thenCompose(reply -> archives.orArchived(reply, requester));
  }

  CompletionStage<CoordinatorCommand.Reply> inJournal(Octets id, String requester) {
    return asker.ask((ActorRef<CoordinatorCommand.Reply> replyTo) ->
        new CoordinatorCommand.Show(id, requester, Duration.ZERO, replyTo));
  }
}
