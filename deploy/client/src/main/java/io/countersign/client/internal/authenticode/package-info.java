/** Authenticode signatures in PE and MSI files. */
@NullMarked
package io.countersign.client.internal.authenticode;

import org.jspecify.annotations.NullMarked;
