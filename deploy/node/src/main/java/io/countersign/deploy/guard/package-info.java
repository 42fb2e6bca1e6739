/**
 * The operating system side of the device guard, and the two processes that control guards.
 *
 * <ul>
 *   <li>On a device: {@code BootClock} (time), {@code MarkFile} (saved state), {@code BeatPort} and
 *       {@code SatellitePort} (UDP), {@code AlarmHook} (webhook), {@code Destruction} (erasure) and
 *       {@code SoftwareHash} (attestation).
 *   <li>Separate processes: {@code HeartbeatSource} and {@code SatelliteNode}.
 * </ul>
 *
 * <p>The guard's decisions are made in the signing-device module. See docs/setup/heartbeats.md.
 */
@NullMarked
package io.countersign.deploy.guard;

import org.jspecify.annotations.NullMarked;
