/**
 * What every signature format has in common: {@link
 * io.countersign.client.internal.format.SignatureFormat} and its options. Each format has a package
 * of its own, and {@code formats} lists them.
 */
@NullMarked
package io.countersign.client.internal.format;

import org.jspecify.annotations.NullMarked;
