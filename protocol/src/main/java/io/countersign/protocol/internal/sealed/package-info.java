/**
 * Sealed calls: a {@link Call} and its {@link Answer}, encrypted end to end through a web server
 * that only relays them. {@link SealedRecipient} is the node's end, and {@code core/channel.js} the
 * browser's. {@link SessionKeys} defines the keys and the layout. A sealed call authenticates the
 * recipient, not the sender.
 */
@NullMarked
package io.countersign.protocol.internal.sealed;

import org.jspecify.annotations.NullMarked;
