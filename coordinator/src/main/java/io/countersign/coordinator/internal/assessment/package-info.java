/**
 * Judges the health of a ring, for {@code status}, {@code doctor}, the console and the metrics. To
 * read it, start with {@code findings.Assessment}, a pure function from facts to findings.
 *
 * <p>Each of these parts uses only those listed before it:
 *
 * <ol>
 *   <li>This package has the terms that all parts share. A {@link Finding} names one {@link
 *       FindingCause}, and its cure is a list of {@link Step}s. {@link Signs} and {@link Oversight}
 *       are reports of the coordinator; they are here because supported methods of {@code
 *       ApiClient} return them.
 *   <li>{@code facts} has the input, and what follows from it, such as which shares are usable.
 *   <li>{@code cures} builds the steps that findings advise, and orders them in one plan.
 *   <li>{@code findings} has the rules, with one class for each subject.
 *   <li>{@code protections} compares a ring with the recommended ring.
 * </ol>
 */
@NullMarked
package io.countersign.coordinator.internal.assessment;

import org.jspecify.annotations.NullMarked;
