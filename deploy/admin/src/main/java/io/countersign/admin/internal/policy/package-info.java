/** Changes to approvers, rights and the settings of keys. */
@NullMarked
package io.countersign.admin.internal.policy;

import org.jspecify.annotations.NullMarked;
