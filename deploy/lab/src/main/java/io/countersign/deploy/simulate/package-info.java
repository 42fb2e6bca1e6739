/**
 * A deterministic simulator: the real nodes of a whole ring run in one thread on virtual time, over
 * a network and disks that fail as a seed dictates. Invariants are checked at every message, and a
 * seed always gives the same run. See docs/develop/testing.md#the-simulator.
 *
 * <p>{@code Simulation} runs one seed, and {@code Runs} many. {@code PeopleSimulation} runs a ring
 * of people, {@code ReshareSimulation} a resharing, and {@code Growth} measures a large ring. Their
 * parts are in the internal packages, each of which uses only earlier ones: {@code runtime}, {@code
 * storage}, {@code fixture}, {@code site}, {@code fault}, {@code people}, {@code reshare}, {@code
 * life}.
 *
 * <p>To save time, only one heartbeat source signs its heartbeats, and devices compute with the
 * keys' known factors, except in resharing runs and lives.
 */
@NullMarked
package io.countersign.deploy.simulate;

import org.jspecify.annotations.NullMarked;
