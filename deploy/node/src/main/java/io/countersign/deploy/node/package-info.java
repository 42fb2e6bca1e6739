/**
 * The node process: start-up, wiring of the configured role, and exit codes.
 *
 * <ul>
 *   <li>{@code DeviceMain} for a device, or {@link io.countersign.deploy.node.NodeMain} for any
 *       role, reads the configuration and opens the keys. {@code NodeRun} then has {@code
 *       NodeSystems} start {@code NodeGuardian}, the root actor.
 *   <li>{@code NodePart} has one implementation for each role that runs actors; {@code NodeParts}
 *       selects it. {@code GuardParts} and {@code DeviceSatellites} assemble a device's guard, and
 *       {@code SatelliteParts} a satellite.
 *   <li>{@code NodeTransport} connects the role to the cluster or to its message server.
 *   <li>{@code LeaderElection}, {@code LeadershipState} and {@code LeasePoller} elect the active
 *       coordinator.
 *   <li>{@link io.countersign.deploy.node.Failures} maps errors to a {@link
 *       io.countersign.deploy.node.NodeExit}.
 * </ul>
 */
@NullMarked
package io.countersign.deploy.node;

import org.jspecify.annotations.NullMarked;
