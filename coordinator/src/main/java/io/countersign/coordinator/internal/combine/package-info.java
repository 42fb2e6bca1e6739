/**
 * Combines partial signatures or serial hops into a signature and, if it does not verify, finds the
 * culprit. Needs no secret.
 *
 * <p>{@code CombineRunner} runs a {@code CombineJob} and returns a {@code CombineOutcome}. The
 * mathematics is in {@code io.countersign.protocol.thresholdrsa.Combiner}.
 */
@NullMarked
package io.countersign.coordinator.internal.combine;

import org.jspecify.annotations.NullMarked;
