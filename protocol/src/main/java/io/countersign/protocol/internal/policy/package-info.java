/** The rule for what a key may sign, shared by devices, agents and coordinators. Not an API. */
@NullMarked
package io.countersign.protocol.internal.policy;

import org.jspecify.annotations.NullMarked;
