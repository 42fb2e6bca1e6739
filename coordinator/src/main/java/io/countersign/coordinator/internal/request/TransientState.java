package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.evidence.SignedApproval;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The state of a request that is not journaled. It may be lost at any time and is rebuilt by asking
 * again. Immutable.
 *
 * @param approvals approvals not yet stored, by device and agent
 * @param flushAt when a complete quorum among them is stored even if no attempt can be planned
 * @param asks approval requests sent, by agent
 * @param strikes failures by device
 * @param phase phase of the running attempt
 * @param failures failed attempts since the actor started
 * @param lastFailure why the last of them failed
 * @param planNotBefore end of the pause after a failure
 * @param used devices that reported an attempt number as already used
 * @param skip how many numbers the next attempt skips
 * @param copies agents who were recently sent the document and have not replied
 * @param copiesUntil when those copies are assumed to be delivered or lost
 * @param mandate for a use, the latest known state of its batch or grant
 */
public record TransientState(
    Map<String, Map<String, SignedApproval>> approvals,
    Optional<Instant> flushAt,
    Map<String, Ask> asks,
    Map<String, Strike> strikes,
    Phase phase,
    int failures,
    String lastFailure,
    Instant planNotBefore,
    Set<String> used,
    int skip,
    Set<String> copies,
    Instant copiesUntil,
    Optional<RequestState> mandate,
    AnswerProgress answers) {

  public static final TransientState NONE =
      new TransientState(
          Map.of(),
          Optional.empty(),
          Map.of(),
          Map.of(),
          new Phase.Idle(),
          0,
          "",
          Instant.EPOCH,
          Set.of(),
          0,
          Set.of(),
          Instant.EPOCH,
          Optional.empty(),
          AnswerProgress.NONE);

  public TransientState {
    approvals = Map.copyOf(approvals);
    asks = Map.copyOf(asks);
    strikes = Map.copyOf(strikes);
    used = Set.copyOf(used);
    copies = Set.copyOf(copies);
  }

  /**
   * The history of asking one agent.
   *
   * @param last when they were last asked
   * @param next when to ask again if they do not reply
   * @param tries how often they were asked
   * @param declined the reason, if they declined temporarily
   * @param policy their policy when they were asked; empty if unknown
   * @param after the last link of the chain that they were sent, or empty
   * @param deferred true if their policy left the request to a person
   * @param check the check code with which they last declined, or empty
   */
  record Ask(
      Instant last,
      Instant next,
      int tries,
      Optional<String> declined,
      String policy,
      String after,
      boolean deferred,
      String check) {}

  /**
   * The failures of one device. It is avoided until it answers a probe and its backoff is over.
   *
   * @param count number of failures
   * @param since time of the last failure
   * @param until end of the backoff
   */
  public record Strike(int count, Instant since, Instant until) {}

  TransientState withApprovals(Map<String, Map<String, SignedApproval>> value) {
    return with(draft -> draft.approvals = value);
  }

  TransientState withFlushAt(Optional<Instant> value) {
    return value.equals(flushAt) ? this : with(draft -> draft.flushAt = value);
  }

  TransientState withAsk(String agent, Ask ask) {
    return with(draft -> draft.asks = With.entry(asks, agent, ask));
  }

  TransientState withStrike(String device, Strike strike) {
    return with(draft -> draft.strikes = With.entry(strikes, device, strike));
  }

  TransientState withPhase(Phase value) {
    return with(draft -> draft.phase = value);
  }

  /** Returns the state with later deadlines, for messages that were sent late. */
  public TransientState delayedBy(Duration delay) {
    Map<Integer, Pending> waiting = new HashMap<>(phase.waiting());
    waiting.replaceAll((device, pending) -> pending.delayedBy(delay));
    return withPhase(phase.waitingFor(waiting));
  }

  /** Notes that a device reported the attempt number as used. */
  TransientState withUsed(String device, int numbersToSkip) {
    return with(draft -> {
      draft.used = With.member(used, device);
      draft.skip = numbersToSkip;
    });
  }

  TransientState failed(String reason, Instant nextPlan) {
    return with(draft -> {
      draft.phase = new Phase.Idle();
      draft.failures = failures + 1;
      draft.lastFailure = reason;
      draft.planNotBefore = nextPlan;
    });
  }

  /** Resets the skip count once an attempt is planned. */
  TransientState planned() {
    return with(draft -> draft.skip = 0);
  }

  /** Sets the agents to whom a copy of the document is in transit. */
  TransientState withCopies(Set<String> agents, Instant until) {
    return with(draft -> {
      draft.copies = agents;
      draft.copiesUntil = until;
    });
  }

  TransientState withMandate(RequestState value) {
    return with(draft -> draft.mandate = Optional.of(value));
  }

  TransientState withAnswers(AnswerProgress value) {
    return with(draft -> draft.answers = value);
  }

  private TransientState with(Consumer<Draft> change) {
    Draft draft = new Draft(this);
    change.accept(draft);
    return draft.done();
  }

  /** A mutable copy for changing a few fields. */
  private static final class Draft {
    private Map<String, Map<String, SignedApproval>> approvals;
    private Optional<Instant> flushAt;
    private Map<String, Ask> asks;
    private Map<String, Strike> strikes;
    private Phase phase;
    private int failures;
    private String lastFailure;
    private Instant planNotBefore;
    private Set<String> used;
    private int skip;
    private Set<String> copies;
    private Instant copiesUntil;
    private Optional<RequestState> mandate;
    private AnswerProgress answers;

    private Draft(TransientState from) {
      approvals = from.approvals;
      flushAt = from.flushAt;
      asks = from.asks;
      strikes = from.strikes;
      phase = from.phase;
      failures = from.failures;
      lastFailure = from.lastFailure;
      planNotBefore = from.planNotBefore;
      used = from.used;
      skip = from.skip;
      copies = from.copies;
      copiesUntil = from.copiesUntil;
      mandate = from.mandate;
      answers = from.answers;
    }

    private TransientState done() {
      return new TransientState(
          approvals,
          flushAt,
          asks,
          strikes,
          phase,
          failures,
          lastFailure,
          planNotBefore,
          used,
          skip,
          copies,
          copiesUntil,
          mandate,
          answers);
    }
  }
}
