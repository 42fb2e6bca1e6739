/** An approver's requests and decisions. */
@NullMarked
package io.countersign.admin.internal.inbox;

import org.jspecify.annotations.NullMarked;
