/**
 * A ring on one machine: its directory layout, the installation of its parties, and its node
 * processes. Every node has its own directory, keys and configuration, so it can be moved to
 * another machine.
 *
 * <ul>
 *   <li>Layout: {@link RingFolder}, {@link PrivateFiles}, {@link ProcessLock}.
 *   <li>Creation: {@link RingPlan} and {@link LocalPlan} plan the ceremony; {@link NewParty}
 *       generates a party's keys and installs its files.
 *   <li>Processes: {@link LocalRing} starts and stops a {@link Supervisor}, which runs each {@link
 *       NodeProcess} with a {@link JavaCommand}.
 * </ul>
 */
@NullMarked
package io.countersign.deploy.local;

import org.jspecify.annotations.NullMarked;
