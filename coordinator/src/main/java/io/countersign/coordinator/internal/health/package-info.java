/**
 * The coordinator's knowledge of which nodes are reachable and how fast they answer. It decides
 * whom to ask, never whom to blame.
 *
 * <p>{@code ProbeTracker} turns probe replies into an immutable {@code Health}. {@code
 * LatencyEstimator} finds unusually slow devices. {@code HealthBoard} shares both between threads.
 * {@code LogHeads} holds the log heads that are relayed between nodes.
 */
@NullMarked
package io.countersign.coordinator.internal.health;

import org.jspecify.annotations.NullMarked;
