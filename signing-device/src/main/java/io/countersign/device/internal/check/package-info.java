/**
 * The stateless checks before a vote (I2), in order: {@link
 * io.countersign.device.internal.check.MessageValidator} for the fields of the message, {@link
 * io.countersign.device.internal.check.PrepareChecks} for the request, key and plan, and {@link
 * io.countersign.device.internal.check.QuorumCheck} for the approvals. {@link
 * io.countersign.device.internal.check.SessionHeaders} recomputes the header that the device votes
 * for, and {@link io.countersign.device.internal.check.ShareInventory} tells which shares it has.
 */
@NullMarked
package io.countersign.device.internal.check;

import org.jspecify.annotations.NullMarked;
