/**
 * Overload protection for the device and its message server (I8).
 *
 * <p>Before decryption, {@link io.countersign.device.internal.admission.AdmissionFilter} drops what
 * exceeds an {@link io.countersign.protocol.internal.node.InboundBudget}. After it, {@link
 * io.countersign.device.internal.admission.LockOutTracker} rejects senders that keep failing,
 * {@link io.countersign.device.internal.admission.SenderQuota} bounds what each may queue, and
 * {@link io.countersign.device.internal.admission.FairQueue} picks the next request.
 */
@NullMarked
package io.countersign.device.internal.admission;

import org.jspecify.annotations.NullMarked;
