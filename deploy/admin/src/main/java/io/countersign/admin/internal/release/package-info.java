/** Licensing software. */
@NullMarked
package io.countersign.admin.internal.release;

import org.jspecify.annotations.NullMarked;
