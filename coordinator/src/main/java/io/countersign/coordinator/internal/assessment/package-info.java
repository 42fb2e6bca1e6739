/**
 * The one assessment of a ring: a pure function from facts to findings, each with its cure. The
 * commands, health routes, metrics and console differ only in the facts that they can reach.
 */
@NullMarked
package io.countersign.coordinator.internal.assessment;

import org.jspecify.annotations.NullMarked;
