/**
 * The immutable state that keeps a device from answering one attempt in two ways (I6).
 *
 * <p>The {@link io.countersign.device.internal.ledger.AttemptLedger} is a fold over the signing
 * actions in {@link io.countersign.device.internal.ledger.DeviceEvent}. It holds each {@link
 * io.countersign.device.internal.ledger.OpenRequest} with its {@link
 * io.countersign.device.internal.ledger.Attempt}s, the compact {@link
 * io.countersign.device.internal.ledger.FinishedRequests}, and the {@link
 * io.countersign.device.internal.ledger.ConfigCommitment} that keeps two configuration records with
 * one number from being signed. {@link io.countersign.device.internal.ledger.LedgerCapacity} bounds
 * its size.
 */
@NullMarked
package io.countersign.device.internal.ledger;

import org.jspecify.annotations.NullMarked;
