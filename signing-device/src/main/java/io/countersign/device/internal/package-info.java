/**
 * Implementation packages of the signing device. None can reach the vault. Each uses only those
 * listed before it:
 *
 * <ol>
 *   <li>{@code refusal}: the exception that a failed check throws
 *   <li>{@code check}: stateless checks of a request before the vote
 *   <li>{@code ledger}: the durable state that prevents replay
 *   <li>{@code log}: the encoding and replay of the audit log
 *   <li>{@code core}: the state machine that decides what to sign
 *   <li>{@code admission}: queue bounds and sender lock-outs
 *   <li>{@code server}: the parts of the message server
 *   <li>{@code guard}: the parts of the guard
 *   <li>{@code reshare}: the part in a resharing, which is lent a share while it deals
 * </ol>
 */
@NullMarked
package io.countersign.device.internal;

import org.jspecify.annotations.NullMarked;
