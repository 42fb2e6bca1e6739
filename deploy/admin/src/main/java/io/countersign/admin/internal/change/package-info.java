/** Drafting a configuration record, having it signed, and delivering it. */
@NullMarked
package io.countersign.admin.internal.change;

import org.jspecify.annotations.NullMarked;
