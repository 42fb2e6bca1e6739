/**
 * Refusals of bad input (I8). A failed check throws a {@link
 * io.countersign.device.internal.refusal.RefusalException}, and {@link
 * io.countersign.device.internal.refusal.Printable} sanitizes the untrusted text in it.
 */
@NullMarked
package io.countersign.device.internal.refusal;

import org.jspecify.annotations.NullMarked;
