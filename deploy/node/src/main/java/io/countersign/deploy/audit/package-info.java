/**
 * Offline verification that an audit log is exactly what its node wrote. {@link LogAudit} is the
 * entry point. It lists the directory with {@link LogFolder}, and compares the log with other
 * nodes' checkpoints in {@code WitnessCheck}, which yields {@link Contradictions}. See {@code
 * docs/reference/audit-log.md}.
 */
@NullMarked
package io.countersign.deploy.audit;

import org.jspecify.annotations.NullMarked;
