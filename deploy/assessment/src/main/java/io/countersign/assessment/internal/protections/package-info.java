/**
 * Compares a ring with the {@link RecommendedRing}, for {@code ring protections}. Start with {@link
 * Protections}.
 */
@NullMarked
package io.countersign.assessment.internal.protections;

import io.countersign.assessment.internal.facts.RecommendedRing;
import org.jspecify.annotations.NullMarked;
