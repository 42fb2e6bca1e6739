/**
 * The parts of the {@link io.countersign.device.MessageServer}. {@link
 * io.countersign.device.internal.server.ForwardingCheck} decides if a message is forwarded, with a
 * {@link io.countersign.device.internal.server.RateLimiter} per sender. {@link
 * io.countersign.device.internal.server.ServerLog} logs it first, through a {@link
 * io.countersign.device.internal.server.WriteAheadQueue} (I7), and {@link
 * io.countersign.device.internal.server.DeviceQueue} then sends it to the device.
 */
@NullMarked
package io.countersign.device.internal.server;

import org.jspecify.annotations.NullMarked;
