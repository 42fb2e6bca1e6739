/** The layout of RPM packages. Their signatures are made in the package {@code openpgp}. */
@NullMarked
package io.countersign.client.internal.rpm;

import org.jspecify.annotations.NullMarked;
