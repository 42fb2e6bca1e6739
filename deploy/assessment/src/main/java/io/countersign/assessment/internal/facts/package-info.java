/**
 * The input of an assessment: the reports of the coordinator and the nodes, and what follows from
 * them, such as which shares are usable. Start with {@link Facts}.
 */
@NullMarked
package io.countersign.assessment.internal.facts;

import org.jspecify.annotations.NullMarked;
