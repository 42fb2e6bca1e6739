/**
 * Shares that only a device's agents can unlock. Not a public API.
 *
 * <ul>
 *   <li>{@link Keepers}: the cards that the record entrusts with one device's share of one key.
 *   <li>{@link UnlockGroup}: the device's group key, dealt to those cards.
 *   <li>{@link UnlockOffer}: the device's signed invitation to open its current capsule. {@link
 *       OffersAtCard} verifies and answers it.
 *   <li>{@link UnlockAnswer}: one card's sealed contribution, for one request; an {@link
 *       AddressedAnswer} adds its device.
 *   <li>{@link UnlockDocument}: the content of a request that only unlocks.
 *   <li>{@link SealedBox} and {@link CapsuleKey}: encryption to a P-256 key, and under a capsule.
 *   <li>{@link Shamir}: splits the key of a backup, or of a delegated key, among cards.
 * </ul>
 */
@NullMarked
package io.countersign.protocol.internal.unlock;

import org.jspecify.annotations.NullMarked;
