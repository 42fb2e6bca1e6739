/**
 * Drills that check the product's guarantees on real processes, behind {@code countersign lab
 * drill}.
 *
 * <ul>
 *   <li>{@code HeartbeatDrill} checks that devices disarm and erase on time. It runs {@code
 *       TrialBatch} and {@code SteadyStateDrill}, which start temporary devices in {@code
 *       DeviceHost} processes and watch them through {@code ObservedDevice} and {@code Trace}.
 *       {@code Trial} judges one device; {@code DrillReport} is the result.
 *   <li>{@code CoordinatorDrill} kills coordinators under load.
 *   <li>{@code LoadDrill} queues thousands of requests.
 *   <li>{@code TimingDrill} looks for a timing leak of the share.
 * </ul>
 */
@NullMarked
package io.countersign.deploy.drill;

import org.jspecify.annotations.NullMarked;
