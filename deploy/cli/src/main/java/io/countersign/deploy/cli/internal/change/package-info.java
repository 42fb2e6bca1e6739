/**
 * Turns a change into the ring's next configuration record. {@link RingUpdater} leads: {@link
 * Drafts} lets a repeated command continue, {@link RecordReaders} checks that all nodes read the
 * format, {@link Signatures} asks the ring's keys, and {@link RecordDelivery} hands the result to
 * the nodes. {@link KeyDealing} deals the keys that a change adds.
 */
@NullMarked
package io.countersign.deploy.cli.internal.change;

import org.jspecify.annotations.NullMarked;
