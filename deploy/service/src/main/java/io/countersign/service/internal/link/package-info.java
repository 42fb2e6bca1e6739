/**
 * The service's end of the link to terminals.
 *
 * <p>{@link Catalogue} holds what is published, with the package keys. {@link LinkKeys} are the
 * keys that terminals pin. {@link Deliveries} answers the suites.
 */
@NullMarked
package io.countersign.service.internal.link;

import org.jspecify.annotations.NullMarked;
