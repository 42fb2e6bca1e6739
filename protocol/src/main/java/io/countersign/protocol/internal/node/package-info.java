/**
 * The runtime shared by devices, message servers, approvers' nodes and coordinators. These are
 * plain classes that a role's actors call; each role keeps its own message types and dispatch.
 *
 * <ul>
 *   <li>{@link InboundBudget} bounds the envelopes that wait to be opened.
 *   <li>{@link NodeEndpoint} opens, seals and sends envelopes.
 *   <li>{@link TokenSecret} keeps the passphrase of a device on a token.
 *   <li>{@link BatchListSender} and {@link BatchListReceiver} carry a batch's list only once.
 *   <li>{@link NoticeLog} writes rate-limited refusals and peers' log heads to the audit log.
 *   <li>{@link RefusalSummary} reduces refusals to one log entry a minute.
 *   <li>{@link HaltedState} retries an audit log that cannot be written.
 * </ul>
 *
 * <p>A node announces its own log head with {@link io.countersign.protocol.wire.HeadSpeaker} and
 * applies configuration records with {@link io.countersign.protocol.wire.RecordTaker}.
 */
@NullMarked
package io.countersign.protocol.internal.node;

import org.jspecify.annotations.NullMarked;
