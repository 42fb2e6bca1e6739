/** The lookup of the node behind a local console. */
@NullMarked
package io.countersign.admin.internal.console;

import org.jspecify.annotations.NullMarked;
