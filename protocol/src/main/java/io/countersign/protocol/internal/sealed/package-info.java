/**
 * Sealed calls: a {@link Call} and its {@link Answer}, encrypted end to end through a web server
 * that only relays them. {@link SealedSender} and {@link SealedRecipient} are the two ends, and
 * {@link SessionKeys} defines the keys and the layout. The browser's end is {@code
 * core/channel.js}. A sealed call authenticates the recipient, not the sender.
 */
@NullMarked
package io.countersign.protocol.internal.sealed;

import org.jspecify.annotations.NullMarked;
