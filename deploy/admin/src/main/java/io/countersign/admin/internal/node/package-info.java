/** Repairs of a stopped node. */
@NullMarked
package io.countersign.admin.internal.node;

import org.jspecify.annotations.NullMarked;
