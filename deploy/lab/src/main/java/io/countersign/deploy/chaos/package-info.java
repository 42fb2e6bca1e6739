/**
 * The chaos drill: a temporary ring of real processes that serves clients and approvers while
 * faults are injected. The history goes to {@link io.countersign.deploy.judge}, which trusts none
 * of the classes here. See docs/develop/testing.md#the-chaos-drill.
 *
 * <ul>
 *   <li>{@code ChaosDrill} is the entry point and takes {@code Settings}.
 *   <li>{@code DrillEnvironment}, {@code Hosts} and {@code ChaosRing} set up and run the ring.
 *   <li>{@code Client} and {@code Approvers} generate the workload; {@code FinalCheck} collects
 *       each request's final state; {@code HistoryWriter} records it all.
 *   <li>{@code Nemesis} injects {@code ProcessFaults}, {@code NetworkFaults} and {@code DiskFaults}
 *       within a {@code FaultBudget}, and counts them in a {@code FaultTally}.
 *   <li>{@code MemberChanges}, {@code ShareChanges} and {@code Restores} are the faults that the
 *       {@code Operator} brings about with the product's commands.
 * </ul>
 *
 * <p>Every signature needs a person's decision, and about 15 in 100 requests meet a withdrawal or
 * refusal.
 *
 * <p>A coordinator counts as harmed until it could take over, and all have stored that it votes. A
 * lost disk, a device that is left out and a raised threshold each count as one harmed device.
 */
@NullMarked
package io.countersign.deploy.chaos;

import org.jspecify.annotations.NullMarked;
