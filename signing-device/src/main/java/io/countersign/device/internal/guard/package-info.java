/**
 * The parts of the guard, which disarms or erases a device (I5). The actor {@code DeviceGuard} and
 * its {@code VaultController} are in {@code io.countersign.device}, next to the vault.
 *
 * <ul>
 *   <li>Inputs: {@link io.countersign.device.internal.guard.DatagramInbox}, {@link
 *       io.countersign.device.internal.guard.Ticker} and the other senders of a {@link
 *       io.countersign.device.internal.guard.GuardMessage}.
 *   <li>Decisions: {@link io.countersign.device.internal.guard.HeartbeatMonitor}, {@link
 *       io.countersign.device.internal.guard.SatellitePoller} with {@link
 *       io.countersign.device.internal.guard.SatelliteQuorum}, and {@link
 *       io.countersign.device.internal.guard.ThreatCounter}.
 *   <li>Outputs: the {@link io.countersign.device.internal.guard.GuardGate} that permits signing,
 *       {@link io.countersign.device.internal.guard.MarkWriter} for the state across restarts,
 *       {@link io.countersign.device.internal.guard.Erasure} and {@link
 *       io.countersign.device.internal.guard.AlarmBoard}.
 * </ul>
 */
@NullMarked
package io.countersign.device.internal.guard;

import org.jspecify.annotations.NullMarked;
