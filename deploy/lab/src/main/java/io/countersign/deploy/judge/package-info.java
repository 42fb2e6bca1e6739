/**
 * An independent checker of a chaos drill's output: the history, every node's audit log and every
 * signature. It shares no code with the product (an architecture test enforces that), so a bug
 * cannot hide on both sides of a comparison. It uses only the JDK and {@code openssl}, and reads
 * the formats as docs/reference/audit-log.md and docs/reference/formats.md describe them. See
 * docs/develop/testing.md#the-judge.
 *
 * <ul>
 *   <li>{@code Judge} is the entry point; it returns a {@code Verdict} with {@code Finding}s and
 *       writes an {@code HtmlReport}.
 *   <li>{@code History}, {@code Logs} and {@code RecordChain}, which has the {@code RingFacts}
 *       after each record, parse the input, using {@code JsonText} and {@code JsonFields}.
 *   <li>{@code QuorumChecker} checks approvals, {@code Mandates} the slots of batches and grants,
 *       and {@code Slices} their entries; {@code Crypto} and {@code OpenSsl} verify signatures.
 * </ul>
 *
 * <p>A drill's directory has these files:
 *
 * <ul>
 *   <li>{@code history.jsonl}: what clients, approvers, the fault injector and the supervisor did:
 *       {@code t} (Unix milliseconds), {@code event} and details. The event {@code mandate} names a
 *       batch or grant, and so does the field {@code mandate} of each request under it. The event
 *       {@code recovery} has the {@code seconds} until the ring was whole, or what was {@code
 *       missing}. The event {@code forgotten} names a request that a coordinator did not know, and
 *       {@code open} lists who has {@code approved} one that is open after the last fault.
 *   <li>{@code documents/ID}, {@code signatures/SHA256}: each document, batch and grant, and each
 *       released signature.
 *   <li>{@code logs/NODE}, {@code logs/NODE~1}: a node's audit log; what it wrote while on an old
 *       disk.
 *   <li>{@code logs/NODE~lost-1}: the log of a disk that was deleted.
 *   <li>{@code output/NODE}, {@code output/operator.log}: a node's output, which says why it
 *       exited; the operator's commands and their output.
 *   <li>{@code ring.jws}, {@code records/}: the first configuration record, and the later ones.
 *   <li>{@code public.pem}, {@code public-ed.pem}: the public keys of the RSA and the Ed25519 key.
 * </ul>
 */
@NullMarked
package io.countersign.deploy.judge;

import org.jspecify.annotations.NullMarked;
