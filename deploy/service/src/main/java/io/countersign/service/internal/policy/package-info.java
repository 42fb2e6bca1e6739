/**
 * The policy of a domain. {@code PolicyReader} turns the file into an immutable {@code Policy},
 * which answers a {@code Caller}'s {@code Sentence} with a {@code Decision} or denies it. Nothing
 * here touches a key, a clock or the network.
 */
@NullMarked
package io.countersign.service.internal.policy;

import org.jspecify.annotations.NullMarked;
