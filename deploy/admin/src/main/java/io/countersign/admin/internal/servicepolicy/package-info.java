/** Changes to the policy of a crypto service. */
@NullMarked
package io.countersign.admin.internal.servicepolicy;

import org.jspecify.annotations.NullMarked;
