package io.countersign.coordinator.internal.entity;

import akka.actor.typed.javadsl.ActorContext;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.ReleasedSignature;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.node.VetoForwarder;
import io.countersign.coordinator.internal.notice.Announcer;
import io.countersign.coordinator.internal.request.QuorumView;
import io.countersign.coordinator.internal.request.RequestViews;
import io.countersign.coordinator.internal.request.TransientState;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.util.Optional;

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
  private Optional<RequestView> shown = Optional.empty();
  private RequestState shownOf = RequestState.EMPTY;
  private Optional<ReleasedSignature> released = Optional.empty();

  RequestPublisher(Octets id, RequestServices parts, ActorContext<RequestCommand> context) {
    this.id = id;
    this.parts = parts;
    this.context = context;
    this.announcer = new Announcer(id, parts.listener());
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
    if (stored.isEmpty()) {
      parts.parent().tell(new RequestNotice.NotInJournal(id));
      return;
    }
    boolean answersAreDue = stored.running() || !progress.copies().isEmpty();
    if (shown.isPresent() && answersAreDue && isShown(stored)) {
      return;
    }
    shownOf = stored;
    RequestView view = views.of(stored, progress, quorumView);
    if (view.over()) {
      announcer.ended(stored.resolved().request(), view.state(), view.reason());
    } else if (progress
        .copies()
        .isEmpty()) { // Until machines have answered, people may not be needed.
      announcer.wants(stored.resolved().request(), quorumView.wantedPeople());
    }
    if (shown.isEmpty() || !shown.get().equals(view)) {
      if (view.over() && shown.filter(v -> !v.over()).isPresent()) {
        context
            .getLog()
            .info("request {} ({}): {} {}", id, view.name(), view.state(), view.reason());
      }
      stored.veto().ifPresent(veto -> forward(stored.resolved(), veto));
      shown = Optional.of(view);
      long bytes = stored.isOpen() ? stored.resolved().content().map(Octets::length).orElse(0) : 0;
      parts.parent().tell(new RequestNotice.Updated(id, view, bytes));
    }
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

  CoordinatorCommand.Found found(
      RequestState stored, TransientState progress, QuorumView quorumView) {
    if (released.isEmpty() && stored.signature().isPresent()) {
      ResolvedRequest resolved = stored.resolved();
      released =
          Optional.of(
              parts
                  .verifier()
                  .verify(
                      resolved.key(),
                      resolved.request(),
                      stored.signature().get(),
                      () -> parts.evidence().of(stored)));
    }
    ResolvedRequest resolved = stored.resolved();
    RequestView view =
        shown.filter(RequestView::over).orElseGet(() -> views.of(stored, progress, quorumView));
    return new CoordinatorCommand.Found(
        view, released, resolved.signed(), stored.isOpen() ? resolved.content() : Optional.empty());
  }

  private void forward(ResolvedRequest resolved, RequestEvent.Dissented veto) {
    parts
        .vetoes()
        .tell(
            new VetoForwarder.Forward(
                new DeviceProtocol.Veto(id, resolved.signed().jws().text(), veto.evidence()),
                resolved.key().record().devices().stream().map(KeyRecord.Device::name).toList()));
  }
}
