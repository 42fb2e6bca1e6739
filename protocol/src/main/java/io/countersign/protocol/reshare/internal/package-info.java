/**
 * The messages and signed statements of a resharing run, shared by coordinator and devices.
 *
 * <p>{@link io.countersign.protocol.reshare.internal.ReshareMessage} lists the messages. A {@link
 * io.countersign.protocol.reshare.internal.Run} is a verified {@link
 * io.countersign.protocol.reshare.internal.RunHeader}: it verifies dealings and judges complaints.
 * After the commit, each device signs a {@link
 * io.countersign.protocol.reshare.internal.DestructionReceipt}.
 */
@NullMarked
package io.countersign.protocol.reshare.internal;

import org.jspecify.annotations.NullMarked;
