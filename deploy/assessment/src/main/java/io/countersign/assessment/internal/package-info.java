/**
 * Judges the health of a ring, for {@code status}, {@code doctor}, the console and the metrics. To
 * read it, start with {@code findings.Assessment}, a pure function from facts to findings.
 *
 * <p>Each of these parts uses only those listed before it:
 *
 * <ol>
 *   <li>This package has the terms that all parts share. A {@link Finding} names one {@link
 *       FindingCause}, and its cure is a list of {@link Step}s. {@link SignsOfLife} and {@link
 *       NotableRequests} are reports of the coordinator. Its other reports, such as {@code
 *       StatusView}, are in this module too, under the supported name {@code
 *       io.countersign.coordinator}.
 *   <li>{@code facts} has the input, and what follows from it, such as which shares are usable.
 *   <li>{@code cures} builds the steps that findings advise, and orders them in one plan.
 *   <li>{@code findings} has the rules, with one class for each subject.
 *   <li>{@code protections} compares a ring with the recommended ring.
 * </ol>
 */
@NullMarked
package io.countersign.assessment.internal;

import org.jspecify.annotations.NullMarked;
