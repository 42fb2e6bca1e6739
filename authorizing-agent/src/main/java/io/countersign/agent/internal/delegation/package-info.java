/**
 * Substitution certificates and role keys at an approvers' node.
 *
 * <ul>
 *   <li>{@link DelegationService} serves the calls of {@link DelegationCalls}, which {@link
 *       DelegationClient} makes. {@link Authority} is the right under which a person acts for
 *       another.
 *   <li>A {@code Copy} is a wrapped key, which {@code Copies} opens and wraps. A {@code
 *       DelegateStatements} has the delegates' statements on one request. {@code DelegationFolder}
 *       stores both, and {@link DelegationHistory} has the counts from the audit log.
 *   <li>{@code Pieces} has the waiting pieces of a copy that takes several delegates, in memory.
 * </ul>
 */
@NullMarked
package io.countersign.agent.internal.delegation;

import org.jspecify.annotations.NullMarked;
