package io.countersign.coordinator.internal.entity;

import akka.actor.typed.javadsl.ActorContext;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.ReleasedSignature;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.request.QuorumView;
import io.countersign.coordinator.internal.request.RequestViews;
import io.countersign.coordinator.internal.request.TransientState;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;

/**
 * What others see of one request: its clients, and the guardian who keeps the list. Thread: one.
 */
final class RequestPublisher {
  private final Octets id;
  private final RequestServices parts;
  private final ActorContext<RequestCommand> context;
  private final RequestViews views;
  private Optional<RequestView> shown = Optional.empty();
  private RequestState shownOf = RequestState.EMPTY;
  private Optional<ReleasedSignature> released = Optional.empty();

  RequestPublisher(Octets id, RequestServices parts, ActorContext<RequestCommand> context) {
    this.id = id;
    this.parts = parts;
    this.context = context;
    this.views = new RequestViews(parts.core().ring());
  }

  /** The guardian is told again, whatever he was told before. */
  void forget() {
    shown = Optional.empty();
  }

  /**
   * Tells the guardian if anything changed. While an attempt runs only its beginning and end do,
   * and both are stored, so the answers of devices in between need no view. Nor do those of agents
   * while more are due, which is for a second at most.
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
    if (shown.isEmpty() || !shown.get().equals(view)) {
      if (view.over() && shown.filter(v -> !v.over()).isPresent()) {
        context
            .getLog()
            .info("request {} ({}): {} {}", id, view.name(), view.state(), view.reason());
      }
      shown = Optional.of(view);
      long bytes = stored.isOpen() ? stored.resolved().content().map(Octets::length).orElse(0) : 0;
      parts.parent().tell(new RequestNotice.Updated(id, view, bytes));
    }
  }

  /** Whether no event came since: each makes another object, which costs less than to compare. */
  @SuppressWarnings("ReferenceEquality")
  private boolean isShown(RequestState stored) {
    return stored == shownOf;
  }

  /** Right after {@link #tell} of the step that accepted it. */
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
}
