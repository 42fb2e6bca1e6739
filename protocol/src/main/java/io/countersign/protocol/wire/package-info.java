/**
 * Messages between parties, and the encrypted envelope that carries them. Parties are addressed by
 * name; no message holds an {@code ActorRef}.
 *
 * <ul>
 *   <li>Messages: {@link DeviceProtocol}, {@link AgentProtocol}, {@link ServerProtocol}, {@link
 *       Refusal}.
 *   <li>Transport: {@link EnvelopeSealer} creates a {@link SealedEnvelope}, an {@link Outbox} sends
 *       it, and {@link EnvelopeOpener} checks it. It is the only application type that nodes
 *       exchange.
 *   <li>Log checkpoints: {@link HeadSpeaker} signs a {@link HeadStatement}, {@link HeadWitness}
 *       records those of other nodes, and {@link OwnHead} detects a rollback.
 *   <li>Configuration updates: {@link RecordTaker} applies them, and {@link RecordMark} detects a
 *       rollback.
 * </ul>
 *
 * <p>{@link Wire} encodes payloads as CBOR and selects their type by a registered name, never a
 * class name. Sizes are checked before parsing, and nothing is decompressed. Votes, partial
 * signatures, approvals and requests also carry their own signatures, because they serve as
 * evidence.
 */
@NullMarked
package io.countersign.protocol.wire;

import org.jspecify.annotations.NullMarked;
