/**
 * The direct connection between a device and its message server when they run as separate
 * processes. It uses TLS 1.3 with pinned certificates, without Akka remoting.
 *
 * <p>{@link io.countersign.deploy.link.LinkServer} is the device's end and {@link
 * io.countersign.deploy.link.LinkClient} the message server's. {@code LinkCodec} defines the
 * frames.
 */
@NullMarked
package io.countersign.deploy.link;

import org.jspecify.annotations.NullMarked;
