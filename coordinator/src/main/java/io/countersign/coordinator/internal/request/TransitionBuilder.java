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
 * Collects the events and effects of one step, and exposes the state as if those events were
 * already stored. It lives for one call of {@link RequestCore#step}.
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

  /** Returns the system time, for validity checks. */
  Instant wallClock() {
    return context.wallClock();
  }

  /** Returns the monotonic time, for deadlines. */
  Instant now() {
    return context.monotonicNow();
  }

  /** Returns the time by which requests expire. */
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

  /** Returns the view of the state as changed so far. */
  QuorumView quorumView() {
    quorumView = quorumView.after(stored, progress);
    return quorumView;
  }

  ResolvedRequest resolved() {
    return stored.resolved();
  }

  /** Returns false also once the signature is committed, because no input may change that. */
  boolean isOpen() {
    return stored.isUndecided();
  }

  List<RequestEvent> events() {
    return events;
  }

  List<RequestEffect> effects() {
    return effects;
  }

  void emit(RequestEvent event) {
    if (event instanceof RequestEvent.Failed || event instanceof RequestEvent.Expired) {
      Quorums.storeAtEnd(this);
      Outvoted.recordAtEnd(this);
    }
    events.add(event);
    stored = stored.apply(event, ring);
  }

  void effect(RequestEffect effect) {
    effects.add(effect);
  }

  /** Returns the latency samples of this step. */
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

  /** Notes that an attempt waits only for a slot. */
  void wantSlot() {
    wantsSlot = true;
  }

  boolean wantsSlot() {
    return wantsSlot;
  }

  /** Notes that the request waits for a slot to send its document to agents. */
  void wantToAsk() {
    wantsToAsk = true;
  }

  boolean wantsToAsk() {
    return wantsToAsk;
  }

  boolean isIdle() {
    return progress.phase() instanceof Phase.Idle;
  }

  /** Puts a device into exponential backoff. */
  void strike(String device) {
    TransientState.Strike before = progress.strikes().get(device);
    int count = before == null ? 1 : before.count() + 1;
    Instant until = now().plus(backoff(limits.retryMin(), limits.retryMax(), count));
    progress = progress.withStrike(device, new TransientState.Strike(count, now(), until));
  }

  /** Returns min * 2^(count - 1), capped at max. */
  static Duration backoff(Duration min, Duration max, int count) {
    Duration pause = min.multipliedBy(1L << Math.min(count - 1, 20));
    return pause.compareTo(max) > 0 ? max : pause;
  }
}
