package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.LatencyEstimator;
import io.countersign.protocol.evidence.Ring;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * One step of a request while it is being taken: gathers events and effects, and shows the state as
 * if the events were already stored. Lives within one call of {@link RequestCore#step}.
 */
final class TransitionBuilder {
  private final Ring ring;
  private final CoordinatorLimits limits;
  private final StepContext context;
  private final List<RequestEvent> events = new ArrayList<>();
  private final List<RequestEffect> effects = new ArrayList<>();
  private final List<LatencyEstimator.Sample> seen = new ArrayList<>();
  private RequestState stored;
  private TransientState progress;
  private QuorumView quorumView;
  private boolean wantsSlot;
  private boolean wantsToAsk;

  TransitionBuilder(
      Ring ring,
      CoordinatorLimits limits,
      RequestState stored,
      TransientState progress,
      StepContext context) {
    this.ring = ring;
    this.limits = limits;
    this.stored = stored;
    this.progress = progress;
    this.context = context;
    this.quorumView = new QuorumView(ring, stored, progress, context);
  }

  Ring ring() {
    return ring;
  }

  CoordinatorLimits limits() {
    return limits;
  }

  /** By the clock: for validity. */
  Instant wallClock() {
    return context.wallClock();
  }

  /** Never jumps: for deadlines. */
  Instant now() {
    return context.monotonicNow();
  }

  /** See {@link StepContext#expiryClock()}. */
  Instant expiryClock() {
    return context.expiryClock();
  }

  long seconds() {
    return context.wallClock().getEpochSecond();
  }

  Health health() {
    return context.health();
  }

  StepContext context() {
    return context;
  }

  RequestState stored() {
    return stored;
  }

  TransientState progress() {
    return progress;
  }

  /** What it all means as things stand now. */
  QuorumView quorumView() {
    quorumView = quorumView.after(stored, progress);
    return quorumView;
  }

  ResolvedRequest resolved() {
    return stored.resolved();
  }

  boolean isOpen() {
    return stored.isOpen();
  }

  List<RequestEvent> events() {
    return events;
  }

  List<RequestEffect> effects() {
    return effects;
  }

  void emit(RequestEvent event) {
    events.add(event);
    stored = stored.apply(event, ring);
  }

  void effect(RequestEffect effect) {
    effects.add(effect);
  }

  /** How long devices took, as this request saw it. */
  List<LatencyEstimator.Sample> seen() {
    return seen;
  }

  void saw(LatencyEstimator.Sample one) {
    seen.add(one);
  }

  void note(String text) {
    effects.add(new RequestEffect.Note(text));
  }

  void progress(TransientState value) {
    progress = value;
  }

  void phase(Phase value) {
    progress = progress.withPhase(value);
  }

  /** An attempt could be planned, and waits for its turn. */
  void wantSlot() {
    wantsSlot = true;
  }

  boolean wantsSlot() {
    return wantsSlot;
  }

  /** Agents are to be asked, and copies of the document for them wait for their turn. */
  void wantToAsk() {
    wantsToAsk = true;
  }

  boolean wantsToAsk() {
    return wantsToAsk;
  }

  boolean isIdle() {
    return progress.phase() instanceof Phase.Idle;
  }

  /** The device is not used for a while; each time for longer. */
  void strike(String device) {
    TransientState.Strike before = progress.strikes().get(device);
    int count = before == null ? 1 : before.count() + 1;
    Instant until = now().plus(backoff(limits.retryMin(), limits.retryMax(), count));
    progress = progress.withStrike(device, new TransientState.Strike(count, now(), until));
  }

  /** min * 2^(count - 1), at most max. */
  static Duration backoff(Duration min, Duration max, int count) {
    Duration pause = min.multipliedBy(1L << Math.min(count - 1, 20));
    return pause.compareTo(max) > 0 ? max : pause;
  }
}
