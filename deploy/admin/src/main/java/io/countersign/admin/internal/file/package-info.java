/** Bounded reading of the files that users name. */
@NullMarked
package io.countersign.admin.internal.file;

import org.jspecify.annotations.NullMarked;
