/**
 * The protocols that keep a device armed: heartbeats (I5) and satellites, which are remote off
 * switches. The caller supplies time, network and disk.
 *
 * <ul>
 *   <li>Heartbeats: a source creates datagrams with {@link BeatSealer}, a device authenticates them
 *       with {@link BeatOpener}, and {@link Heartbeat} decides when to arm, disarm or erase. {@link
 *       Mark} is the state saved across restarts.
 *   <li>Satellites: a device polls with {@link SatelliteAsker}, and a satellite replies with {@link
 *       SatelliteResponder}. {@link SatelliteBook} applies each operator's {@link SatelliteOrder}.
 *   <li>Datagram layouts: {@code HeartbeatFormat} and {@code SatelliteFormat}.
 * </ul>
 */
@NullMarked
package io.countersign.protocol.guard;

import org.jspecify.annotations.NullMarked;
