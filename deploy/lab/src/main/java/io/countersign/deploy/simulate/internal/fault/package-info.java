/**
 * Fault injection. {@code Nemesis} draws faults from the seed, the Byzantine parties forge
 * messages, {@code CrashPoints} kills a node at one persisted step, and {@code Restorer} puts back
 * an older copy of a device.
 */
@NullMarked
package io.countersign.deploy.simulate.internal.fault;

import org.jspecify.annotations.NullMarked;
