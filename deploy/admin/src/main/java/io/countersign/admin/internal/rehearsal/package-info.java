/** Rehearsals, which show that devices and approvers could sign. */
@NullMarked
package io.countersign.admin.internal.rehearsal;

import org.jspecify.annotations.NullMarked;
