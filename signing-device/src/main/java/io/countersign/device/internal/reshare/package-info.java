/**
 * A device's part in resharing a key.
 *
 * <p>The {@link io.countersign.device.internal.reshare.Participant} answers the coordinator's
 * messages. It acts only through {@link io.countersign.device.internal.reshare.ReshareStorage}, so
 * a test can stop it at every write. An {@link io.countersign.device.internal.reshare.OrderJournal}
 * is its durable memory of one order, an {@code Inbox} holds a run's secrets, and {@code Cleanup}
 * destroys what a record made obsolete.
 */
@NullMarked
package io.countersign.device.internal.reshare;

import org.jspecify.annotations.NullMarked;
