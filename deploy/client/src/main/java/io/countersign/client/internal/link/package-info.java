/**
 * The link between a crypto service and the terminals that fetch packages from it.
 *
 * <p>{@link Pieces} is the encrypted form of a package, and a {@link Delivery} carries its key.
 * {@link JoseSuite} is the default exchange; the others are in the protocol module. {@link
 * Terminal} obtains a delivery from a service whose {@link PinnedKeys} it has, and {@link
 * PartialBundle} gets the package from a mirror.
 */
@NullMarked
package io.countersign.client.internal.link;

import org.jspecify.annotations.NullMarked;
