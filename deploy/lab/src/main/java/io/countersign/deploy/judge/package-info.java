/**
 * An independent checker of a chaos drill's output: the history, every node's audit log and every
 * signature. It shares no code with the product (an architecture test enforces that), so a bug
 * cannot hide on both sides of a comparison. It uses only the JDK and {@code openssl}, and reads
 * the formats as docs/reference/audit-log.md, docs/reference/formats.md and
 * docs/develop/chaos-testing.md#the-judge describe them.
 *
 * <ul>
 *   <li>{@code Judge} is the entry point; it returns a {@code Verdict} with {@code Finding}s and
 *       writes an {@code HtmlReport}.
 *   <li>{@code History}, {@code Logs} and {@code RecordChain}, which has the {@code RingFacts}
 *       after each record, parse the input, using {@code JsonText} and {@code JsonFields}.
 *   <li>{@code QuorumChecker} checks approvals, {@code Mandates} the slots of batches and grants,
 *       and {@code Slices} their entries; {@code Crypto} and {@code OpenSsl} verify signatures.
 * </ul>
 */
@NullMarked
package io.countersign.deploy.judge;

import org.jspecify.annotations.NullMarked;
