/**
 * Small helpers with no knowledge of requests: the two clocks ({@code MonotonicClock} for
 * deadlines, {@code JumpGuardedClock} for expiry), copy-on-write collection updates ({@code With})
 * and the constants of client replies ({@code Replies}).
 */
@NullMarked
package io.countersign.coordinator.internal.support;

import org.jspecify.annotations.NullMarked;
