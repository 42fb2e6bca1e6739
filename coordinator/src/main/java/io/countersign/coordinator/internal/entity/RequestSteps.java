package io.countersign.coordinator.internal.entity;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.coordinator.Scheduling;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.health.LatencyEstimator;
import io.countersign.coordinator.internal.request.ApprovalCollector;
import io.countersign.coordinator.internal.request.Phase;
import io.countersign.coordinator.internal.request.QuorumView;
import io.countersign.coordinator.internal.request.RequestCore;
import io.countersign.coordinator.internal.request.RequestInput;
import io.countersign.coordinator.internal.request.StepContext;
import io.countersign.coordinator.internal.request.SurvivalGate;
import io.countersign.coordinator.internal.request.TransientState;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Drives {@link RequestCore} for one request. It builds each step's context, keeps the {@link
 * TransientState} and the {@link FairLimiter} slots between steps, and sets the timer for the next
 * step. Runs on the request actor's thread.
 */
final class RequestSteps {
  private static final Duration WAKE_MIN = Duration.ofMillis(5);
  private static final Duration WAKE_MAX = Duration.ofMinutes(10);
  private static final int LIGHT_BYTES = 64 * 1024;

  /** A record may revoke the requester who floods the ring, so it precedes every key's priority. */
  private static final int RECORD_PRIORITY = Integer.MAX_VALUE;

  private final RequestServices parts;
  private final ActorRef<RequestCommand> request;
  private final TimerScheduler<RequestCommand> timers;
  private TransientState progress = TransientState.NONE;
  private Optional<Instant> due = Optional.empty();

  /** The time that the timer is set for; empty once it may have fired. */
  private Optional<Instant> armed = Optional.empty();

  /** The devices' replies in the running attempt. */
  private final List<LatencyEstimator.Sample> replies = new ArrayList<>();

  /** The time at which this actor planned the running attempt. */
  private Optional<Instant> planned = Optional.empty();

  RequestSteps(
      RequestServices parts,
      ActorRef<RequestCommand> request,
      TimerScheduler<RequestCommand> timers) {
    this.parts = parts;
    this.request = request;
    this.timers = timers;
  }

  /** Discards all state that is not in the journal. */
  void forget() {
    leaveSlots();
    progress = TransientState.NONE;
    planned = Optional.empty();
    armed = Optional.empty();
  }

  void leaveSlots() {
    parts.slots().leave(request);
    parts.slices().leave(request);
    parts.copies().leave(request);
    parts.copies().grantWaiting();
  }

  /** Runs one step. The caller persists its events and carries out its effects. */
  RequestCore.Step take(RequestState stored, RequestInput input) {
    if (input instanceof RequestInput.Submitted submitted
        && (!submitted.approvals().isEmpty() || submitted.under().isPresent())) {
      // With a slot, the first attempt is persisted in the same write as the request.
      SigningRequest asked = submitted.request().request();
      limiter(asked).takeIfFree(request, claim(asked));
    }
    RequestCore.Step step = parts.core().step(stored, progress, input, context());
    progress = step.progress();
    SurvivalGate.noteConsent(step, parts.cards());
    parts.board().saw(step.seen());
    adjustWindow(step);
    due = step.wake();
    if (input instanceof RequestInput.Tick) {
      armed = Optional.empty();
    }
    if (step.wantsSlot()) {
      SigningRequest asked = step.stored().resolved().request();
      limiter(asked).want(request, claim(asked));
    } else if (progress.phase() instanceof Phase.Idle) {
      parts.slots().leave(request);
      parts.slices().leave(request);
    }
    parts.copies().grantWaiting(); // The queue for attempt slots may have shrunk.
    if (step.wantsToAsk()) {
      ResolvedRequest resolved = step.stored().resolved();
      long bytes = ApprovalCollector.copiesBytes(resolved, parts.core().ring());
      parts.copies().want(request, claim(resolved.request()).weighing(bytes));
    } else if (progress.copies().isEmpty()) {
      parts.copies().leave(request);
    }
    return step;
  }

  private FairLimiter limiter(SigningRequest asked) {
    return Slice.isOrder(asked) ? parts.slices() : parts.slots();
  }

  private void adjustWindow(RequestCore.Step step) {
    Instant now = parts.monotonicClock().instant();
    step.seen().stream().filter(LatencyEstimator.Sample::isDeviceReply).forEach(replies::add);
    boolean plans = plans(step);
    if (plans || progress.phase() instanceof Phase.Idle) {
      planned
          .filter(_ -> step.stored().resolved().slice().isEmpty())
          .ifPresent(at ->
              parts
                  .window()
                  .ended(replies, Duration.between(at, now), parts.slots().waiting() > 0));
      replies.clear();
      planned = plans ? Optional.of(now) : Optional.empty();
    }
  }

  private static boolean plans(RequestCore.Step step) {
    return step.events().stream().anyMatch(RequestEvent.AttemptPlanned.class::isInstance);
  }

  /** Notes that a step is stored. Devices are asked only now, so the write is not their time. */
  void stored(RequestCore.Step step) {
    if (plans(step) && planned.isPresent()) {
      progress =
          progress.delayedBy(Duration.between(planned.get(), parts.monotonicClock().instant()));
    }
  }

  static int priority(SigningRequest asked, Scheduling scheduling) {
    return SigningRule.isRingRecord(asked)
        ? RECORD_PRIORITY
        : scheduling.priorities().getOrDefault(asked.key(), 0);
  }

  private FairLimiter.Claim claim(SigningRequest asked) {
    int priority = priority(asked, parts.core().limits().scheduling());
    return new FairLimiter.Claim(asked.requester(), priority, weight(asked, parts.core().ring()));
  }

  /**
   * Returns an attempt's weight. A long document counts double because each signer gets a copy, and
   * so does serial mode because a hop takes several exponentiations.
   */
  static int weight(SigningRequest asked, Ring ring) {
    if (Slice.isOrder(asked)) {
      return KeyType.of(asked.algorithm()).needsNonces() ? 2 : 1;
    }
    boolean light =
        asked.size() <= LIGHT_BYTES
            && !asked.mode().equals(SigningMode.SERIAL.label())
            && ring.key(asked.key()).flatMap(key -> key.sharing(SigningMode.PARALLEL)).isPresent();
    return light ? 1 : 2;
  }

  TransientState progress() {
    return progress;
  }

  /** Evaluates a state against the current time and health. */
  QuorumView quorumView(RequestState stored) {
    return new QuorumView(parts.core().ring().snapshot(), stored, progress, context());
  }

  private StepContext context() {
    return new StepContext(
        parts.clock().instant(),
        parts.expiryClock().instant(),
        parts.monotonicClock().instant(),
        parts.board().latest(),
        parts.slots().holds(request) || parts.slices().holds(request),
        parts.copies().holds(request),
        parts.board().latencies(),
        parts.delegations().get(),
        Objects.requireNonNull(parts.order().get()),
        parts.cards(),
        parts.consents(),
        parts.pauses().book());
  }

  /**
   * Sets the timer for the next step.
   *
   * @param other another time to wake at, on the monotonic clock
   */
  void armTimer(Optional<Instant> other) {
    Optional<Instant> next =
        due.isEmpty() || (other.isPresent() && other.get().isBefore(due.get())) ? other : due;
    if (next.isPresent() && next.equals(armed)) {
      return;
    }
    armed = next;
    if (next.isEmpty()) {
      timers.cancel(RequestCommand.Wake.class);
      return;
    }
    Duration pause = Duration.between(parts.monotonicClock().instant(), next.get());
    Duration bounded = pause.compareTo(WAKE_MIN) < 0 ? WAKE_MIN : pause;
    timers.startSingleTimer(
        RequestCommand.Wake.class,
        new RequestCommand.Wake(),
        bounded.compareTo(WAKE_MAX) > 0 ? WAKE_MAX : bounded);
  }
}
