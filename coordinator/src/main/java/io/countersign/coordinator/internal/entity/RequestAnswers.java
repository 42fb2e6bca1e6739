package io.countersign.coordinator.internal.entity;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.request.RequestCore;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * Answers queries about one signing request for its {@link RequestEntity}, and holds the callers
 * that wait for its outcome. Runs on that actor's thread.
 */
final class RequestAnswers {
  private final Octets id;
  private final RequestServices parts;
  private final RequestSteps steps;
  private final RequestPublisher shown;
  private final Waiters waiters;

  RequestAnswers(Octets id, RequestServices parts, RequestSteps steps, RequestPublisher shown) {
    this.id = id;
    this.parts = parts;
    this.steps = steps;
    this.shown = shown;
    this.waiters = new Waiters(parts.core().limits().waitersPerRequest(), parts.monotonicClock());
  }

  void show(RequestState stored, RequestCommand.Show message) {
    if (stored.isEmpty() || !message.may().test(stored.resolved())) {
      message.replyTo().tell(new CoordinatorCommand.NotFound(id));
    } else if (stored.isEnded() || message.waitFor().isZero()) {
      message.replyTo().tell(found(stored));
    } else {
      waiters.add(message.replyTo(), message.waitFor());
      armTimer();
    }
  }

  void showChains(RequestState stored, RequestCommand.ShowChains message) {
    CoordinatorCommand.ShowChains asked = message.asked();
    boolean visible =
        !stored.isEmpty() && stored.resolved().concerns(asked.agent(), parts.core().ring());
    asked
        .replyTo()
        .tell(
            visible
                ? new CoordinatorCommand.Chains(
                    steps.quorumView(current(stored)).chainsOf(asked.agent(), asked.inPerson()),
                    steps.quorumView(stored).unlocking().offersFor(asked.agent()))
                : new CoordinatorCommand.NotFound(id));
  }

  void showTimeline(RequestState stored, RequestCommand.ShowTimeline message) {
    CoordinatorCommand.Reply reply =
        stored.isEmpty()
            ? new CoordinatorCommand.NotFound(id)
            : new CoordinatorCommand.Course(
                found(stored).view(), stored.history().timeline().moments());
    message.replyTo().tell(reply);
  }

  void endWaits(RequestState stored) {
    waiters.answer(true, () -> found(stored));
  }

  /**
   * Publishes the request's state after a step, and answers the callers whose wait is over. The
   * quorum is recomputed if a resharing has changed the epoch, and with it the device indices.
   */
  void after(RequestState stored, RequestCore.Step step) {
    RequestState current = current(stored);
    boolean sameEpoch =
        current.isEmpty()
            || current.resolved().record().epoch() == step.stored().resolved().record().epoch();
    boolean wasApproved = shown.isApproved();
    shown.tell(
        current, steps.progress(), sameEpoch ? step.quorumView() : steps.quorumView(current));
    waiters.answer(stored.isEnded() || (shown.isApproved() && !wasApproved), () -> found(stored));
    armTimer();
  }

  private void armTimer() {
    steps.armTimer(
        Stream.concat(waiters.next().stream(), shown.nextReminder().stream())
            .min(Instant::compareTo));
  }

  CoordinatorCommand.Found found(RequestState stored) {
    RequestState current = current(stored);
    return shown.found(current, steps.progress(), steps.quorumView(current));
  }

  /**
   * Returns the state with the key's current devices, unless an attempt is running. A waiting
   * request gets no event when its key is reshared.
   */
  RequestState current(RequestState stored) {
    return stored.running() ? stored : stored.revised(parts.core().ring());
  }
}
