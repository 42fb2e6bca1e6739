package io.countersign.coordinator.internal.entity;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.countersign.assessment.internal.BuildDifference;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.VerifiedSignature;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.CrlContext;
import io.countersign.coordinator.internal.combine.CombineOutcome;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.node.VetoForwarder;
import io.countersign.coordinator.internal.notice.AnnouncedRefusal;
import io.countersign.coordinator.internal.notice.AnnouncedRequest;
import io.countersign.coordinator.internal.notice.Announcer;
import io.countersign.coordinator.internal.request.BlockedRequests;
import io.countersign.coordinator.internal.request.QuorumView;
import io.countersign.coordinator.internal.request.RequestInput;
import io.countersign.coordinator.internal.request.RequestViews;
import io.countersign.coordinator.internal.request.TransientState;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Signature;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Publishes the state of one request, as replies to clients and as updates to the guardian's index.
 * Not thread-safe.
 */
final class RequestPublisher {
  private final Octets id;
  private final RequestServices parts;
  private final ActorContext<RequestCommand> context;
  private final RequestViews views;
  private final Announcer announcer;
  private final Set<RequestEvent.Dissented> announcedRefusals = new HashSet<>();
  private final Set<String> differingDevices = new HashSet<>();

  /** In seconds since 1970. Earlier refusals come from the journal, and were announced then. */
  private final long started;

  private Optional<RequestView> shown = Optional.empty();
  private RequestState shownOf = RequestState.EMPTY;
  private Optional<VerifiedSignature> handedOut = Optional.empty();
  private List<Signature> verified = List.of();
  private Optional<Instant> nextReminder = Optional.empty();

  RequestPublisher(Octets id, RequestServices parts, ActorContext<RequestCommand> context) {
    this.id = id;
    this.parts = parts;
    this.context = context;
    this.announcer = new Announcer(parts.listener());
    this.started = parts.clock().instant().getEpochSecond();
    this.views = new RequestViews(parts.core().ring());
  }

  /** Forgets the last update, so that the next one is sent even if nothing changed. */
  void forget() {
    shown = Optional.empty();
  }

  /**
   * Sends the guardian an update if the view changed. To save work, no view is built for device
   * replies during an attempt (only its start and end show, and both are events), or for approvals
   * while more are expected, which lasts a second at most.
   */
  void tell(RequestState stored, TransientState progress, QuorumView quorumView) {
    nextReminder = Optional.empty();
    if (stored.isEmpty()) {
      parts.parent().tell(new RequestNotice.NotInJournal(id));
      return;
    }
    if (SigningRule.isRingRecord(stored.resolved().request())) {
      parts.order().updateAndGet(order -> order.with(stored, quorumView));
    }
    boolean answersAreDue = stored.running() || !progress.copies().isEmpty();
    if (shown.isPresent() && answersAreDue && isShown(stored)) {
      return;
    }
    boolean changed = shown.isEmpty() || !isShown(stored);
    if (changed && stored.isUse() && (shown.isEmpty() || stored.isEnded())) {
      parts.parent().tell(new RequestNotice.UseChanged(stored));
    } else if (changed) {
      announce(stored);
    }
    shownOf = stored;
    parts.consents().note(stored);
    RequestView view = views.of(stored, progress, quorumView);
    announceRefusals(stored, view, quorumView);
    announceDifferences(stored, view, quorumView);
    if (view.over() || view.state().equals(RequestView.APPROVED)) {
      announcer.ended(() -> announced(stored.resolved()), view.state(), view.reason());
    } else if (progress.copies().isEmpty()) {
      // Until machines have answered, people may not be needed.
      callPeople(stored, quorumView);
    }
    if (shown.isEmpty() || !shown.get().equals(view)) {
      if (view.over() && shown.filter(v -> !v.over()).isPresent()) {
        context
            .getLog()
            .info("request {} ({}): {} {}", id, view.name(), view.state(), view.reason());
      }
      stored
          .prohibition()
          .ifPresent(veto -> parts.vetoes().tell(toDevices(stored.resolved(), veto)));
      shown = Optional.of(view);
      listForResumers(stored, view);
      BlockedRequests.get(context.getSystem())
          .update(stored, view, quorumView, parts.clock().instant());
      long bytes =
          stored.isOpen() || stored.isMandate()
              ? stored.resolved().content().map(Octets::length).orElse(0)
              : 0;
      if (SigningRule.isRingRecord(stored.resolved().request())) {
        parts.parent().tell(new RequestNotice.RecordRequested(stored, view));
      }
      parts.parent().tell(new RequestNotice.Updated(id, view, bytes));
    }
  }

  private void listForResumers(RequestState stored, RequestView view) {
    if (stored.isOpen() && !stored.isUse()) {
      boolean approved = !view.state().equals(RequestView.COLLECTING);
      parts
          .pauses()
          .open()
          .put(
              parts.core().ring(),
              stored.resolved().signed(),
              stored.resolved().content(),
              approved);
    } else {
      parts.pauses().open().remove(id);
    }
  }

  private void announceRefusals(RequestState stored, RequestView view, QuorumView quorumView) {
    for (RequestEvent.Dissented one : stored.history().dissents().values()) {
      if (one.act().equals(Dissent.REFUSE) && one.at() >= started && announcedRefusals.add(one)) {
        Optional<Acting> acting = SignedDissent.again(one.evidence()).acting();
        Set<String> others = new HashSet<>(quorumView.awaited().wantedPeople().keySet());
        view.people().approved().stream().filter(quorumView::isPerson).forEach(others::add);
        announcer.refused(
            announced(stored.resolved()),
            new AnnouncedRefusal(
                acting.map(Acting::text).orElse(one.agent()),
                one.reason(),
                Set.copyOf(acting.map(Acting::names).orElse(List.of(one.agent()))),
                view.over() ? RequestView.REFUSED : ""),
            others);
      }
    }
  }

  /**
   * Announces a differing build as a refusal, once for each device. The administrators are told
   * too, because the key may have no people. A difference in the first view comes from the journal,
   * and was announced before.
   */
  private void announceDifferences(RequestState stored, RequestView view, QuorumView quorumView) {
    for (RequestView.DeclinedView no : BuildDifference.reports(view)) {
      if (!stored.isUse()
          && !quorumView.isPerson(no.agent())
          && differingDevices.add(no.device())
          && shown.isPresent()) {
        Set<String> administrators =
            parts.core().ring().record().agents().stream()
                .filter(one -> !one.revoked() && one.keys().contains(RingRecord.SWA))
                .map(RingRecord.AgentEntry::name)
                .filter(quorumView::isPerson)
                .collect(Collectors.toSet());
        announcer.refused(
            announced(stored.resolved()),
            new AnnouncedRefusal(
                no.agent(), no.reason(), Set.of(), view.over() ? view.state() : ""),
            administrators);
      }
    }
  }

  private void callPeople(RequestState stored, QuorumView quorumView) {
    Instant now = parts.expiryClock().instant();
    announcer.wants(
        () -> announced(stored.resolved()),
        quorumView.awaited().wantedPeople(),
        stored.accepted(),
        now);
    nextReminder =
        announcer
            .nextReminder()
            .map(time -> parts.monotonicClock().instant().plus(Duration.between(now, time)));
  }

  /** Returns when {@link #tell} is next due for a reminder, on the monotonic clock. */
  Optional<Instant> nextReminder() {
    return nextReminder;
  }

  private AnnouncedRequest announced(ResolvedRequest resolved) {
    CaService authority = CaService.get(context.getSystem());
    Optional<Octets> crl =
        resolved.content().filter(content -> RequestKind.of(resolved.request()) == RequestKind.CRL);
    return new AnnouncedRequest(
        parts.core().ring().snapshot(),
        resolved.signed(),
        resolved.content(),
        () ->
            crl.isPresent()
                ? authority.lookUp(database -> CrlContext.of(database, resolved.key(), crl.get()))
                : CompletableFuture.completedFuture(CrlContext.NONE));
  }

  /**
   * Returns true if no event was applied since the last view. Every event creates a new state
   * object, so identity is enough.
   */
  @SuppressWarnings("ReferenceEquality")
  private boolean isShown(RequestState stored) {
    return stored == shownOf;
  }

  /**
   * Returns the reply to a submission. Call it right after {@link #tell} for the accepting step.
   */
  CoordinatorCommand.Accepted accepted() {
    return new CoordinatorCommand.Accepted(shown.orElseThrow());
  }

  /** Notes signatures that were just combined, which need no second verification. */
  void computed(CombineOutcome outcome) {
    if (outcome instanceof CombineOutcome.Combined combined) {
      verified = combined.signatures();
    }
  }

  CoordinatorCommand.Found found(
      RequestState stored, TransientState progress, QuorumView quorumView) {
    if (handedOut.isEmpty() && stored.signature().isPresent()) {
      handedOut =
          Optional.of(
              parts
                  .verifier()
                  .verify(
                      stored.resolved(),
                      stored.signature().get(),
                      verified,
                      () -> parts.evidence().of(stored)));
    }
    ResolvedRequest resolved = stored.resolved();
    RequestView view =
        shown.filter(RequestView::over).orElseGet(() -> views.of(stored, progress, quorumView));
    return new CoordinatorCommand.Found(
        view,
        handedOut,
        resolved.signed(),
        stored.isOpen() || stored.isMandate() ? resolved.content() : Optional.empty());
  }

  /** Returns true if the last update showed an approved batch or grant. */
  boolean isApproved() {
    return shown.filter(view -> view.state().equals(RequestView.APPROVED)).isPresent();
  }

  /** Sends the guardian the state of a batch or grant, for its uses. */
  void announce(RequestState stored) {
    if (stored.isMandate()) {
      parts.parent().tell(new RequestNotice.MandateChanged(stored));
    }
  }

  /** Has the guardian submit a use that this batch or grant let in. */
  void admitted(CoordinatorCommand.SubmitUse asked, RequestInput.Under under) {
    var use =
        new RequestInput.Submitted(
            asked.request(), Optional.ofNullable(asked.content()), List.of(), Optional.of(under));
    parts.parent().tell(new RequestNotice.UseAdmitted(use, asked.replyTo()));
  }

  /** Stores the veto or end that a step has added, if any, until the devices have it. */
  void keepProhibition(RequestState after) {
    after
        .prohibition()
        .ifPresent(veto ->
            parts
                .vetoes()
                .tell(new VetoForwarder.Keep(toDevices(after.resolved(), veto), kept -> {})));
  }

  /**
   * Has the devices told of a veto or end of a batch or grant that has ended here. The journal does
   * not take it, so the reply waits until the forwarder has stored it.
   */
  void forwardLate(
      ResolvedRequest resolved,
      String veto,
      CoordinatorCommand.Reply reply,
      ActorRef<CoordinatorCommand.Reply> client) {
    var failure =
        new CoordinatorCommand.Unwritable(
            "the coordinator cannot store this end, so a device may miss it: see the coordinator's log for the cause, and repeat the command",
            Replies.RETRY_AFTER);
    parts
        .vetoes()
        .tell(
            new VetoForwarder.Keep(
                toDevices(resolved, veto), kept -> client.tell(kept ? reply : failure)));
  }

  private VetoForwarder.Forward toDevices(ResolvedRequest resolved, String veto) {
    // The state of an ended request may have its key as it was before a resharing.
    Ring.KeySet key = parts.core().ring().key(resolved.key().name()).orElse(resolved.key());
    return new VetoForwarder.Forward(
        new DeviceProtocol.Veto(id, resolved.signed().jws().text(), veto),
        key.record().devices().stream().map(KeyRecord.Device::name).toList());
  }
}
