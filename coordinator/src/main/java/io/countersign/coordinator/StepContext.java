package io.countersign.coordinator;

import java.time.Instant;

/**
 * What a step knows of the world.
 *
 * @param wallClock the time by the clock, which may be set: for stamps and what others say of the time
 * @param expiryClock the {@link JumpGuardedClock}, by which requests end
 * @param monotonicNow the {@link MonotonicClock}: for deadlines and pauses
 * @param health who is there
 * @param slot whether it may begin an attempt (see {@link FairLimiter})
 * @param mayAsk whether it may send its document to agents (see {@link FairLimiter})
 * @param latencies how long devices usually take
 */
record StepContext(
    Instant wallClock,
    Instant expiryClock,
    Instant monotonicNow,
    Health health,
    boolean slot,
    boolean mayAsk,
    LatencyEstimator latencies) {}
