/** Naming the builds that a ring may run. */
@NullMarked
package io.countersign.admin.internal.software;

import org.jspecify.annotations.NullMarked;
