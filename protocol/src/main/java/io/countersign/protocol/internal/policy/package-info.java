/**
 * {@link SigningRule}, the rule for what a key may sign, shared by devices, agents and
 * coordinators, and {@link LimitRule}, which then applies the key's limits. {@link SliceRule}
 * applies both to each entry of a slice. Not a public API.
 */
@NullMarked
package io.countersign.protocol.internal.policy;

import org.jspecify.annotations.NullMarked;
