package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.health.LatencyEstimator;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The state machine of one request, as a pure function: {@code step(state, input) -> (state,
 * events, effects)}. No effect is carried out before the events of its step are stored and synced.
 *
 * <p>Transitions. A request is <em>collecting</em> or <em>waiting</em> while no attempt runs; a
 * running attempt is <em>voting</em>, then <em>handing out</em> (parallel) or <em>chaining</em>
 * (serial), then <em>combining</em>, and after a failure there <em>proving</em> and
 * <em>blaming</em>.
 *
 * <pre>
 *  line  from        input                              to            events and effects
 *   1    (nothing)   submitted                          collecting    Accepted; agents are asked
 *   2    any         submitted again                    same          nothing
 *   3    any open    approval, does not verify          same          note
 *   4    collecting  approval, device's quorum full     collecting    ApprovalsGathered after a while
 *   5    collecting  approval, t quorums full           voting        ApprovalsGathered, AttemptPlanned; Prepare to t
 *   6    collecting  temporary decline                  collecting    asked again after a pause
 *   7    collecting  permanent decline                  collecting    AgentDeclined
 *   8    collecting  decline, too few quorums           refused       AgentDeclined, Failed
 *   9    waiting     tick, t devices are there again    voting        AttemptPlanned; Prepare to t
 *  10    voting      vote                               voting        nothing
 *  11    voting      last vote, parallel                handing out   SignPartially to t
 *  12    voting      last vote, serial                  chaining      SignHop to the first
 *  13    voting      vote, signature wrong              voting/wait   AttemptFailed (excluded), next plan
 *  14    asking      tick, half of a deadline           same          the question once more
 *  15    asking      tick, deadline or device lost      voting/wait   AttemptFailed, next plan without it
 *  16    asking      refused: busy                      same          asked again after its pause, until its deadline
 *  17    asking      refused: attempt used              voting        AttemptFailed, next plan, of a higher number;
 *                    once more, the same device         voting/wait   AttemptFailed, next plan without it
 *  18    asking      refused: not ready, expired, too   voting/wait   AttemptFailed, next plan without it
 *                    few approvals; after its vote
 *                    anything else
 *  19    voting      refused: bad request, policy       voting/wait   AttemptFailed (excluded), next plan
 *  20    handing out partial signature                  handing out   nothing
 *  21    handing out last partial signature             combining     combine
 *  22    handing out wrong length, wrong signature,     voting/wait   AttemptFailed (excluded), next plan
 *                    a second value
 *  23    chaining    hop                                chaining      SignHop to the next
 *  24    chaining    last hop                           combining     finish
 *  25    chaining    wrong length, wrong signature      voting/wait   AttemptFailed (excluded), next plan
 *  26    chaining    refused: bad contribution          blaming       verify all proofs
 *                    the same by the last device        proving       ProveHop to the one before
 *  27    combining   signature                          committed     Combined
 *  28    combining   culprits known at once             voting/wait   AttemptFailed (excluded), next plan
 *  29    combining   some value is wrong                proving       Prove to t; for a slice, ProveEntry
 *  30    proving     last proof, refusal or deadline    blaming       blame
 *  31    blaming     culprits                           voting/wait   AttemptFailed (excluded), next plan
 *  32    blaming     no proof, or accuser was wrong     voting/wait   AttemptFailed, next plan without it
 *                    no culprit: all proofs hold        voting/wait   AttemptFailed, next plan without one of them
 *  33    any open    fewer than t can ever sign         refused       Failed
 *  34    any idle    tick, pause after failures over    voting        AttemptPlanned, however many failed
 *  35    any open    validity over                      expired       Expired
 *  36    any open    resumed, an attempt was running    voting        Prepare to t, same attempt
 *  37    any open    resumed, none was running          collecting    missing agents are asked
 *  38    any open    answer of another attempt, phase   same          nothing
 *                    or device
 *  39    ended       anything                           same          nothing
 *  40    any idle    t quorums full, no slot free       same          queues for a signing slot
 *  41    any open    agents to be sent the document,    same          queues to send it
 *                    too many copies on their way
 *  42    any open    requester revoked, or what is to   refused       Failed
 *                    be signed is out of sequence
 *  43    any open    a person approved                  as 4 to 5     ApprovalsGathered at once
 *  44    any open    a person refused                   as 7 to 8     Dissented
 *  45    collecting  a person withdrew an approval      collecting    Dissented; they are not asked again
 *  46    any open    its requester cancels it           refused       Failed
 *  47    asking      tick, the last one is much slower  same          agents of other devices are asked
 *                    than usual, no other t are ready
 *  48    asking      the same, other t are ready        voting        AttemptFailed, next plan without it
 *  49    (nothing)   submitted with approvals           as 4 to 5     Accepted, ApprovalsGathered; missing agents are asked
 *  50    any open    its key was revised during an      voting/wait   AttemptFailed, next plan; Failed if the key
 *                    attempt                                          no longer allows it
 *  51    any open    a person refused, key has a veto   refused       Dissented, Failed; Veto to all devices
 *  52    any open    an approval lapsed, lost its card, same          it no longer counts; its agent is wanted again
 *                    its right or its link
 *  53    combining   signature, but a signer has lost   collecting    AttemptFailed
 *                    its quorum
 *  54    mandate     t quorums full                     approved      ApprovalsGathered; the other agents are still asked
 *  55    mandate     a slot is used                     same          SlotUsed; Expired after a batch's last entry
 *  56    mandate     its requester ends it              refused       MandateEnded, Failed; Veto to all devices
 *  57    (nothing)   submitted under a mandate          as 5          Accepted, Covered, for a slice Sliced; nobody is asked
 *  58    use         its mandate changed                as 5 or 52    Failed if the mandate has ended
 *  59    any open    a card answered an unlock offer    same          AnswerGiven; Unlock to the device
 *  60    any open    the device judged the answers      as 5 or 52    AnswersChecked; machines are asked again
 *  61    unlock      all are open that can or need be   completed     Unlocked, Expired
 *  62    any idle    a local change must wait for its   waiting       nothing; see RecordOrder
 *                    turn
 *  63    any idle    a record lacks proof that a key    waiting       nothing; see SurvivalGate
 *                    survives it
 *  64    any idle    a pause stops it                   waiting       nothing; Failed if those who resume do not keep it
 *  65    any idle    a record lacks a key's consent     waiting       Consented once it is signed, Failed if it is refused
 *  66    committed   logged, and in the CA database     signed        Signed; a record is applied
 *  67    committed   anything else                      same          nothing
 * </pre>
 *
 * <p>"Any open" does not include committed. "Asking" is voting, handing out, chaining or proving;
 * in proving, lines 15, 17 and 18 are line 30, and lines 47 and 48 do not apply. Nor do they apply
 * to a slice, whose commitments are checked only when a signer objects to one: line 18 then
 * excludes its voter. Exclusion is permanent. After any other failure a device is avoided until it
 * answers a probe and its backoff is over.
 */
public final class RequestCore {
  static final String CANCELLED = "its requester cancelled it";

  private final Ring ring;
  private final CoordinatorLimits limits;

  public RequestCore(Ring ring, CoordinatorLimits limits) {
    this.ring = ring;
    this.limits = limits;
  }

  /**
   * The result of a step.
   *
   * @param stored the state after the events
   * @param progress the transient state after the step
   * @param quorumView both states, evaluated in the step's context
   * @param events to be stored atomically
   * @param effects to be carried out after that, in order
   * @param wantsSlot true if an attempt waits only for a slot
   * @param wantsToAsk true if the request waits for a slot to send its document to agents
   * @param seen latency samples, to be shared with other requests
   * @param wake latest time for the next {@link RequestInput.Tick}, on the monotonic clock
   */
  public record Step(
      RequestState stored,
      TransientState progress,
      QuorumView quorumView,
      List<RequestEvent> events,
      List<RequestEffect> effects,
      boolean wantsSlot,
      boolean wantsToAsk,
      List<LatencyEstimator.Sample> seen,
      Optional<Instant> wake) {
    public Step {
      seen = List.copyOf(seen);
      events = List.copyOf(events);
      effects = List.copyOf(effects);
    }
  }

  public Ring ring() {
    return ring;
  }

  public CoordinatorLimits limits() {
    return limits;
  }

  /**
   * Takes one step. It reads a single snapshot of the ring, so a configuration record that another
   * thread applies meanwhile takes effect in the next step.
   */
  public Step step(
      RequestState stored, TransientState progress, RequestInput input, StepContext context) {
    Ring snapshot = ring.snapshot();
    TransitionBuilder step =
        new TransitionBuilder(snapshot, limits, stored.revised(snapshot), progress, context);
    if (step.isOpen()) {
      Attempts.failIfKeyRevised(step);
    }
    if (input instanceof RequestInput.Submitted submitted && stored.isEmpty()) {
      step.emit(
          new RequestEvent.Accepted(
              submitted.request().jws().text(), submitted.content().orElse(null), step.seconds()));
      Quorums.enclosed(step, submitted.approvals());
      submitted.under().ifPresent(under -> Uses.onAccepted(step, under));
    } else if (input instanceof RequestInput.HandedOut handedOut) {
      stored.combined().ifPresent(_ -> onHandedOut(step, handedOut));
    } else if (step.isOpen()) {
      take(step, input);
    }
    if (step.isOpen()) {
      settle(step, input);
    }
    if (stored.isOpen() && step.stored().isEnded()) {
      Answers.relock(step);
    }
    TransientState left = step.isOpen() ? step.progress() : TransientState.NONE;
    return new Step(
        step.stored(),
        left,
        step.quorumView().after(step.stored(), left),
        step.events(),
        step.effects(),
        step.wantsSlot(),
        step.isOpen() && step.wantsToAsk(),
        step.seen(),
        step.isOpen() ? Optional.of(wake(step)) : Optional.empty());
  }

  private static void onHandedOut(TransitionBuilder step, RequestInput.HandedOut logged) {
    RequestEvent.Combined made = step.stored().combined().orElseThrow();
    step.stored()
        .ringRecord(made.signature())
        .ifPresent(record -> step.effect(new RequestEffect.ApplyRecord(record)));
    step.emit(
        new RequestEvent.Signed(
            made.attempt(),
            made.header(),
            made.signature(),
            List.of(),
            List.of(),
            List.of(),
            logged.line(),
            logged.statement(),
            step.seconds()));
  }

  private static void take(TransitionBuilder step, RequestInput input) {
    if (input instanceof RequestInput.FromDevice m
        && m.message() instanceof DeviceProtocol.Unlocking reply) {
      Answers.onChecked(step, m.device(), reply);
    } else if (input instanceof RequestInput.FromAgents m
        && m.message() instanceof AgentProtocol.Answered reply) {
      Answers.onAnswered(step, m.node(), reply);
    } else if (input instanceof RequestInput.FromDevice m) {
      Phase before = step.progress().phase();
      DeviceReplyHandler.on(step, m.device(), m.message());
      Hedging.answered(step, before, m.device());
    } else if (input instanceof RequestInput.FromAgents m) {
      ApprovalCollector.on(step, m.node(), m.message());
    } else if (input instanceof RequestInput.Decided m) {
      m.events().forEach(event -> Decisions.take(step, event));
    } else if (input instanceof RequestInput.Cancelled) {
      step.emit(new RequestEvent.Failed(CANCELLED, step.seconds()));
    } else if (input instanceof RequestInput.Computed m) {
      DeviceReplyHandler.onComputed(step, m.attempt(), m.outcome());
    } else if (input instanceof RequestInput.MandateSeen m) {
      Uses.onMandate(step, m.mandate());
    } else if (input instanceof RequestInput.SlotUsed m) {
      Mandates.useSlot(step, m.slot(), m.document());
    } else if (input instanceof RequestInput.EntriesSigned m) {
      Mandates.onEntriesSigned(step, m.slots());
    } else if (input instanceof RequestInput.MandateEnded m) {
      Mandates.onEnded(step, m.statement());
    } else if (input instanceof RequestInput.Resumed) {
      if (step.stored().running() && !Uses.awaitsMandate(step)) {
        Attempts.resume(step);
      }
    } else if (!(input instanceof RequestInput.Tick || input instanceof RequestInput.Submitted)) {
      // A tick or a repeated submission needs only settle(), which follows every input.
      throw new IllegalStateException("no handler for " + input.getClass());
    }
  }

  /** Applies the transitions that follow from state, time and health, whatever the input was. */
  private static void settle(TransitionBuilder step, RequestInput input) {
    if (step.expiryClock().getEpochSecond() > step.resolved().request().notAfter()) {
      step.emit(new RequestEvent.Expired(step.seconds()));
      return;
    }
    Optional<String> over =
        step.resolved().whyOver(step.ring()).or(QuorumView.of(step)::whyNotResumed);
    if (over.isPresent()) {
      step.emit(new RequestEvent.Failed(over.get(), step.seconds()));
      return;
    }
    ConsentGate.collect(step);
    if (!step.isOpen()) {
      return;
    }
    if (!step.stored().isUse()) {
      Answers.relay(step);
    }
    if (step.stored().isUnlock()) {
      Answers.settleUnlock(step);
      return;
    }
    if (step.stored().isMandate()) {
      Mandates.settle(step);
      return;
    }
    if (Uses.awaitsMandate(step)) {
      return;
    }
    if (ApprovalCollector.awaitsMore(step, input)) {
      Quorums.flush(step);
      return;
    }
    Attempts.watch(step);
    Hedging.watch(step);
    if (step.isIdle() && !Answers.awaitsVerdict(step)) {
      Attempts.plan(step);
    }
    if (step.isOpen()) {
      Quorums.flush(step);
      ApprovalCollector.ask(step);
    }
  }

  private static Instant wake(TransitionBuilder step) {
    TransientState progress = step.progress();
    List<Instant> times = new ArrayList<>();
    Instant validityOver = Instant.ofEpochSecond(step.resolved().request().notAfter() + 1);
    times.add(step.now().plus(Duration.between(step.expiryClock(), validityOver)));
    progress.flushAt().ifPresent(times::add);
    QuorumView quorumView = QuorumView.of(step);
    quorumView
        .nextLapse()
        .ifPresent(lapse -> times.add(step.now().plus(Duration.between(step.wallClock(), lapse))));
    if (!step.wantsToAsk()) {
      times.addAll(ApprovalCollector.nextAsks(step));
    }
    if (!progress.copies().isEmpty()) {
      times.add(progress.copiesUntil());
    }
    if (step.isIdle()) {
      if (step.now().isBefore(progress.planNotBefore())) {
        times.add(progress.planNotBefore());
      }
      Instant nextProbe = step.now().plus(step.limits().probeInterval());
      quorumView.whyHeld().ifPresent(why -> times.add(nextProbe));
      quorumView
          .restEnds()
          .ifPresent(ends -> times.add(ends.isAfter(nextProbe) ? ends : nextProbe));
    }
    progress.phase().waiting().values().forEach(pending -> times.add(pending.next()));
    Hedging.next(step).ifPresent(times::add);
    times.addAll(Answers.next(step));
    return Collections.min(times);
  }
}
