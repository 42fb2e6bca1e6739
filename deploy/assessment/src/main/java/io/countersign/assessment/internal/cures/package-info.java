/**
 * The {@link Step}s that findings advise. {@link CurePlan} puts the steps of all findings into one
 * safe order.
 */
@NullMarked
package io.countersign.assessment.internal.cures;

import io.countersign.assessment.internal.Step;
import org.jspecify.annotations.NullMarked;
