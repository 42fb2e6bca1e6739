/**
 * The guardian's children that serve the coordinator as a whole. Each reports to its parent through
 * a notice type of its own.
 *
 * <ul>
 *   <li>{@code SecureChannel} opens and seals envelopes and tracks {@code NodeVersions}.
 *   <li>{@code HealthMonitor} probes the nodes and relays log heads.
 *   <li>{@code ConfigDistributor} applies configuration records and sends them to the nodes.
 *   <li>{@code CustodyActor} runs the driver of resharing.
 *   <li>{@code VetoForwarder} sends the vetoes in its {@code VetoQueue} to the devices.
 *   <li>{@code AuditWriter} logs rejected input and other nodes' log heads.
 * </ul>
 */
@NullMarked
package io.countersign.coordinator.internal.node;

import org.jspecify.annotations.NullMarked;
