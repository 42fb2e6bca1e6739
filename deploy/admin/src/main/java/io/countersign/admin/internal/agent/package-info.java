/** Accounts of approvers whose keys a node holds. */
@NullMarked
package io.countersign.admin.internal.agent;

import org.jspecify.annotations.NullMarked;
