/** Sanitizing of untrusted text for messages: {@link Printable}. Not part of the public API. */
@NullMarked
package io.countersign.protocol.internal.text;

import org.jspecify.annotations.NullMarked;
