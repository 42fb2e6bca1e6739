/**
 * The rules that turn facts into {@link Finding}s, with one class for each subject. {@link
 * FindingCause} lists every cause, and {@link Assessment} applies all the rules.
 */
@NullMarked
package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import org.jspecify.annotations.NullMarked;
