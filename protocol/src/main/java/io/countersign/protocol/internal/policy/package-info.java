/**
 * {@link SigningRule}, the rule for what a key may sign, shared by devices, agents and
 * coordinators. Not a public API.
 */
@NullMarked
package io.countersign.protocol.internal.policy;

import org.jspecify.annotations.NullMarked;
