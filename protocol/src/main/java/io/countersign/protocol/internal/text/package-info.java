/**
 * Text for messages ({@link Printable}, {@link Causes}) and from files ({@link MarkedText}). Not
 * part of the public API.
 */
@NullMarked
package io.countersign.protocol.internal.text;

import org.jspecify.annotations.NullMarked;
