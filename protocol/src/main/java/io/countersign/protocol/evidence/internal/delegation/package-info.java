/**
 * Acting for another approver: delegation certificates and roles.
 *
 * <ul>
 *   <li>Signed objects: a principal's {@link DelegationCertificate} and {@link Revocation}, and the
 *       {@link Statement} of a delegate or a role's holder.
 *   <li>{@link Via} carries them in an approval or dissent, and verifies their signatures.
 *   <li>{@link Acting} is what they say, and can be judged again under a later record.
 * </ul>
 */
@NullMarked
package io.countersign.protocol.evidence.internal.delegation;

import org.jspecify.annotations.NullMarked;
