/**
 * The client of the crypto service. An application gives {@link ServiceClient} a {@link Sentence}
 * and data; the service's policy chooses the key and the mechanism.
 *
 * <p>Inside, {@code Server} keeps the token of one server, and {@code Transport} makes one HTTPS
 * exchange.
 */
@NullMarked
package io.countersign.client.service;

import org.jspecify.annotations.NullMarked;
