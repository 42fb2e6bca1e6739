package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.LatencyEstimator;
import java.time.Instant;

/**
 * What a step knows of the world.
 *
 * @param wallClock the time by the clock, which may be set: for stamps and what others say of the
 *     time
 * @param expiryClock the {@code JumpGuardedClock}, by which requests end
 * @param monotonicNow the {@code MonotonicClock}: for deadlines and pauses
 * @param health who is there
 * @param slot whether it may begin an attempt (see {@code FairLimiter})
 * @param mayAsk whether it may send its document to agents (see {@code FairLimiter})
 * @param latencies how long devices usually take
 */
public record StepContext(
    Instant wallClock,
    Instant expiryClock,
    Instant monotonicNow,
    Health health,
    boolean slot,
    boolean mayAsk,
    LatencyEstimator latencies) {}
