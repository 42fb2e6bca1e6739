/**
 * The crypto service's audit trail, which is the node's hash-chained log.
 *
 * <ul>
 *   <li>{@link Audit} writes entries with group commit. {@code RefusalLimiter} bounds those of
 *       callers who are not authenticated, and {@code Denials} the denied calls of the others.
 *       {@link Usage} meters calls.
 *   <li>{@code Forwarder} sends the log to a {@code Collector} in a {@code SyslogRound} or a {@code
 *       RelpRound}. {@code Segments} reads the log's files for it and for operators.
 * </ul>
 */
@NullMarked
package io.countersign.service.internal.audit;

import org.jspecify.annotations.NullMarked;
