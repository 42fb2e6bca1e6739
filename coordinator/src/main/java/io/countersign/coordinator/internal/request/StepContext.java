package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.delegation.DelegationBook;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.LatencyEstimator;
import io.countersign.coordinator.internal.pause.PauseBook;
import io.countersign.coordinator.internal.survival.CardUses;
import java.time.Instant;

/**
 * The clocks, health and permits that one step of a request sees.
 *
 * @param wallClock system time, which may jump; for timestamps and for checking those of others
 * @param expiryClock time on the {@code JumpGuardedClock}, by which requests expire
 * @param monotonicNow time on the {@code MonotonicClock}, for deadlines and pauses
 * @param health the latest probe results
 * @param slot true if the request holds a slot for an attempt
 * @param mayAsk true if it holds a slot for sending its document to agents
 * @param latencies usual reply times of devices
 * @param order the requests that compete for the next record
 */
public record StepContext(
    Instant wallClock,
    Instant expiryClock,
    Instant monotonicNow,
    Health health,
    boolean slot,
    boolean mayAsk,
    LatencyEstimator latencies,
    DelegationBook delegations,
    RecordOrder order,
    CardUses cards,
    ConsentBook consents,
    PauseBook pauses) {

  /** Creates a context without other requests for records. */
  public StepContext(
      Instant wallClock,
      Instant expiryClock,
      Instant monotonicNow,
      Health health,
      boolean slot,
      boolean mayAsk,
      LatencyEstimator latencies,
      DelegationBook delegations) {
    this(
        wallClock,
        expiryClock,
        monotonicNow,
        health,
        slot,
        mayAsk,
        latencies,
        delegations,
        RecordOrder.NONE,
        new CardUses(),
        new ConsentBook(),
        PauseBook.EMPTY);
  }

  /** Creates a context without delegations. */
  public StepContext(
      Instant wallClock,
      Instant expiryClock,
      Instant monotonicNow,
      Health health,
      boolean slot,
      boolean mayAsk,
      LatencyEstimator latencies) {
    this(
        wallClock,
        expiryClock,
        monotonicNow,
        health,
        slot,
        mayAsk,
        latencies,
        DelegationBook.EMPTY);
  }

  StepContext at(Instant time) {
    return new StepContext(
        time,
        time,
        monotonicNow,
        health,
        slot,
        mayAsk,
        latencies,
        delegations,
        order,
        cards,
        consents,
        pauses);
  }
}
