/** The entry point of the role {@code service}. It joins the node to its routes. */
@NullMarked
package io.countersign.service.internal.start;

import org.jspecify.annotations.NullMarked;
