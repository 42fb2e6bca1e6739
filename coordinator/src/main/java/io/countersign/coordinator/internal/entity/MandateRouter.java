package io.countersign.coordinator.internal.entity;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.GrantView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.event.MandateState;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.request.RequestInput;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Connects the actors of batches and grants with those of their uses. It keeps nothing that the
 * actors do not report again after a restart. Runs on the guardian's thread.
 */
public final class MandateRouter<M> {
  private final RequestActors<M> requests;
  private final RequestIndex index;
  private final Map<Octets, RequestState> openMandates = new HashMap<>();

  /** The ids of open uses, by the id of their mandate. */
  private final Map<Octets, Set<Octets>> openUses = new HashMap<>();

  private final SlotClaims claims;

  /**
   * The batches that were open when this coordinator started. The one before it may have ended a
   * use without storing its slots, so these admit nothing until the ended requests are read.
   */
  private final Set<Octets> inherited = new HashSet<>();

  public MandateRouter(RequestActors<M> requests, RequestIndex index) {
    this.requests = requests;
    this.index = index;
    this.claims = new SlotClaims(index::isKnown);
  }

  /** Passes a use to its mandate. The quotas are checked first, so that no slot is wasted. */
  public Behavior<M> onSubmitUse(CoordinatorCommand.SubmitUse message) {
    long bytes = Optional.ofNullable(message.content()).map(Octets::length).orElse(0);
    Optional<String> full = index.whyFull(message.request().request(), bytes);
    if (full.isPresent()) {
      message.replyTo().tell(new CoordinatorCommand.Busy(full.get(), Replies.RETRY_AFTER));
      return Behaviors.same();
    }
    return requests.toRequest(
        message.mandate(), new RequestCommand.AdmitUse(message), message.replyTo());
  }

  /** Submits a use, unless another request has one of its entries. */
  public Behavior<M> onUseAdmitted(RequestNotice.UseAdmitted notice) {
    SignedRequest use = notice.use().request();
    RequestInput.Under under = notice.use().under().orElseThrow();
    Mandate mandate = under.mandate().resolved().mandate();
    if (inherited.contains(mandate.parent().id()) && !index.hasReadAll()) {
      String why = "the batch's signed entries are being read from the journal";
      notice.client().tell(new CoordinatorCommand.Busy(why, Replies.RETRY_AFTER));
      return Behaviors.same();
    }
    boolean sliced = Slice.isOrder(use.request());
    // An entry that was asked for alone keeps that request's outcome, such as a veto.
    boolean askedAlone =
        sliced
            && Slice.of(mandate, use.request()).entries().stream()
                .map(Slice::id)
                .anyMatch(index::isKnown);
    if (mandate.terms() instanceof Grant
        || (!askedAlone
            && claims.claim(
                mandate.parent().id(),
                sliced ? Slice.slots(use.request()) : List.of(under.slot()),
                use.id()))) {
      return requests.submit(notice.use(), notice.client());
    }
    String why = "another request has the same entry of the batch";
    // The entries of a refused slice are sent alone, and each then finds its own request.
    notice
        .client()
        .tell(
            sliced
                ? new CoordinatorCommand.NotTaken(new EvidenceException("mandate:slot-used", why))
                : new CoordinatorCommand.Busy(why, Replies.RETRY_AFTER));
    return Behaviors.same();
  }

  public Behavior<M> onEnd(CoordinatorCommand.EndMandate message) {
    return requests.toRequest(message.id(), new RequestCommand.End(message), message.replyTo());
  }

  /** Tells the open uses of a mandate of every change of it, except that a slot was used. */
  public Behavior<M> onMandateChanged(RequestNotice.MandateChanged notice) {
    RequestState now = notice.mandate();
    Octets id = now.resolved().id();
    RequestState before = now.isOpen() ? openMandates.put(id, now) : openMandates.remove(id);
    if (!now.isOpen()) {
      claims.forget(id);
      inherited.remove(id);
    } else if (index.isUnread(id)
        && RequestKind.of(now.resolved().request()) == RequestKind.BATCH) {
      inherited.add(id);
    }
    if (before == null || !now.equalsApartFromSlots(before)) {
      openUses
          .getOrDefault(id, Set.of())
          .forEach(use -> tell(use, new RequestInput.MandateSeen(now)));
    }
    return Behaviors.same();
  }

  /** Gives an open use its mandate's state, and tells a batch of a signed entry. */
  public Behavior<M> onUseChanged(RequestNotice.UseChanged notice) {
    Octets id = notice.use().resolved().id();
    MandateState.Cover cover = notice.use().mandate().cover().orElseThrow();
    Octets mandateId = cover.mandate().id();
    RequestState mandate = openMandates.get(mandateId);
    boolean ofBatch = RequestKind.of(cover.mandate().request()) == RequestKind.BATCH;
    List<Integer> slots = cover.slots(notice.use().resolved().request());
    if (notice.use().isOpen()) {
      var _ = ofBatch && claims.claim(mandateId, slots, id); // After a restart.
      openUses.computeIfAbsent(mandateId, _ -> new HashSet<>()).add(id);
      if (mandate == null) {
        requests.child(mandateId).tell(new RequestCommand.Announce());
      } else {
        tell(id, new RequestInput.MandateSeen(mandate));
      }
      return Behaviors.same();
    }
    Set<Octets> others = openUses.get(mandateId);
    boolean wasOpen = others != null && others.remove(id);
    if (others != null && others.isEmpty()) {
      openUses.remove(mandateId);
    }
    if (notice.use().signature().isEmpty()) {
      claims.free(mandateId, id);
    }
    // After a restart, a signed entry may end, or be read, before its batch is read.
    boolean batchIsOpen = mandate != null || index.isUnread(mandateId);
    if ((batchIsOpen || wasOpen) && ofBatch && notice.use().signature().isPresent()) {
      var _ = batchIsOpen && claims.claim(mandateId, slots, id); // Until the batch has stored them.
      requests.child(mandateId).tell(new RequestCommand.EntrySigned(slots));
    }
    return Behaviors.same();
  }

  /** Leaves out the open uses, on which an approver has nothing to decide. */
  public List<RequestView> withoutOpenUses(List<RequestView> views) {
    Set<String> uses = new HashSet<>();
    openUses.values().forEach(ids -> ids.forEach(id -> uses.add(id.hex())));
    return views.stream().filter(view -> !uses.contains(view.id())).toList();
  }

  public Behavior<M> onListGrants(CoordinatorCommand.ListGrants message) {
    if (index.isReading()) {
      message
          .replyTo()
          .tell(
              new CoordinatorCommand.Busy(
                  "open requests are being read from the journal", Replies.RETRY_AFTER));
      return Behaviors.same();
    }
    List<GrantView> grants =
        openMandates.values().stream()
            .filter(mandate -> mandate.resolved().request().requester().equals(message.requester()))
            .flatMap(mandate -> grant(mandate, message.document()).stream())
            .sorted(Comparator.comparingLong(GrantView::notAfter).thenComparing(GrantView::id))
            .limit(Replies.LISTED_MAX)
            .toList();
    message.replyTo().tell(new CoordinatorCommand.Grants(grants));
    return Behaviors.same();
  }

  private Optional<GrantView> grant(RequestState mandate, String document) {
    if (!(mandate.resolved().mandate().terms() instanceof Grant grant)) {
      return Optional.empty();
    }
    return index
        .openView(mandate.resolved().id())
        .map(view ->
            new GrantView(
                view.id(),
                grant.key(),
                grant.purposes(),
                grant.notBefore(),
                grant.notAfter(),
                grant.count(),
                mandate.mandate().used(),
                mandate.mandate().slotOf(document).isPresent(),
                view.state(),
                view.missing()));
  }

  /** An open request has a running actor, or is about to be recovered. */
  private void tell(Octets id, RequestInput input) {
    index.running(id).ifPresent(actor -> actor.tell(new RequestCommand.Input(input)));
  }
}
