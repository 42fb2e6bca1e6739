/**
 * Performs a sentence: first the policy, then the key, then the mechanism.
 *
 * <p>{@code Operations} is the entry. {@code Encryption} and {@code Signing} hold the formats, over
 * {@code Header}, {@code Compact} and {@code Segments}. {@code Keys} finds the key that data names.
 * {@code Envelope}, {@code KeyWrap} and {@code Accumulator} call the algorithms. {@code
 * RingSignatures} turns a call into a request to the ring.
 */
@NullMarked
package io.countersign.service.internal.ops;

import org.jspecify.annotations.NullMarked;
