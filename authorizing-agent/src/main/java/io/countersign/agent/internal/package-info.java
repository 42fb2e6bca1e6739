/**
 * Where cards are kept, and how they are created and unlocked.
 *
 * <ul>
 *   <li>{@link io.countersign.agent.internal.CardLocation} is the entry point.
 *   <li>Files: {@code FileLocation} chooses between {@code SealedCard}, the format of new cards,
 *       and {@code CardFile}, which is PKCS#12.
 *   <li>Smart cards and HSMs: {@code TokenLocation} manages the keys on a token, and {@code
 *       TokenSession} is a login through SunPKCS11.
 *   <li>PIV tokens: {@code AdoptedLocation} uses existing keys, which an {@code AdoptedCard} names.
 *   <li>{@code UnlockedCard} signs and agrees on keys for all of them.
 * </ul>
 */
@NullMarked
package io.countersign.agent.internal;

import org.jspecify.annotations.NullMarked;
