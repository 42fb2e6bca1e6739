/**
 * The state machine of one signing request: no actors, threads or I/O. Start at the transition
 * table in {@code RequestCore}.
 *
 * <ul>
 *   <li>A step takes a {@code RequestInput} and a {@code StepContext}, and collects events and
 *       {@code RequestEffect}s in a {@code TransitionBuilder}. State that is not journaled is in
 *       {@code TransientState}.
 *   <li>Approvals: {@code ApprovalCollector}, {@code Decisions}, {@code Quorums}, {@code
 *       QuorumView}.
 *   <li>Choosing signers: {@code Planner}, {@code Candidate}, {@code Hedging}.
 *   <li>{@code RecordOrder} lets ordinary changes of the ring go before local ones.
 *   <li>Running an attempt: {@code Attempts}, {@code Phase}, {@code DeviceReplyHandler}, then
 *       {@code ParallelRound} or {@code SerialRound}, and {@code Proofs} after a wrong value.
 *       {@code SliceRound} has what a parallel round does differently for a slice.
 *   <li>Batches and grants: {@code Mandates} for themselves, {@code Slots} for what they let in,
 *       and {@code Uses} for the requests under them.
 *   <li>{@code RequestViews} renders the state for clients.
 * </ul>
 */
@NullMarked
package io.countersign.coordinator.internal.request;

import org.jspecify.annotations.NullMarked;
