/**
 * The contents of a device's audit log (I7).
 *
 * <p>{@link io.countersign.device.internal.log.EventWriter} encodes events and {@link
 * io.countersign.device.internal.log.EventReader} decodes them. At startup {@link
 * io.countersign.device.internal.log.LedgerReplay} rebuilds the ledger, starting from a {@link
 * io.countersign.device.internal.log.LedgerSnapshot}. {@link
 * io.countersign.device.internal.log.NoticeLimiter} keeps refusals from filling the disk.
 */
@NullMarked
package io.countersign.device.internal.log;

import org.jspecify.annotations.NullMarked;
