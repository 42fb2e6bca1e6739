/**
 * Keys that an approvers' node holds for people (P1 to P7). See "Held keys" in
 * docs/cryptography.md.
 *
 * <ul>
 *   <li>The card: {@code SmallCard} is its state, and {@code HeldCard} a session with it.
 *   <li>The messages: {@code HeldCall}, {@code HeldAnswer}, {@code Setup} and {@code
 *       UnlockStatement}. {@code Derivations} has the computations that both sides share.
 *   <li>The node: {@code HeldKeyService} takes calls. {@code Signable} and {@code HeldKeyRules} say
 *       what is allowed, and {@code Intake} takes in a new {@code ClearKey}. {@code HeldFolder}
 *       stores each {@code StoredKey}, and {@code HeldHistory} replays each {@code KeyState} from
 *       the audit log.
 * </ul>
 */
@NullMarked
package io.countersign.agent.internal.held;

import org.jspecify.annotations.NullMarked;
