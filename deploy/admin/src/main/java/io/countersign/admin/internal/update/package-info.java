/** Updating the nodes of this machine to a build that the ring has named. */
@NullMarked
package io.countersign.admin.internal.update;

import org.jspecify.annotations.NullMarked;
