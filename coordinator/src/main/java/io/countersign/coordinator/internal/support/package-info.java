/**
 * Small helpers with no knowledge of requests: the two clocks ({@code MonotonicClock} for
 * deadlines, {@code JumpGuardedClock} for expiry), copy-on-write collection updates ({@code With}),
 * the queue of an event-sourced actor ({@code Backlog}) and the constants of client replies ({@code
 * Replies}).
 */
@NullMarked
package io.countersign.coordinator.internal.support;

import org.jspecify.annotations.NullMarked;
