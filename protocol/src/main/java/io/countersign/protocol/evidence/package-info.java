/**
 * The signed objects that anyone can verify offline, and the rules for them.
 *
 * <ul>
 *   <li>Requests and decisions: {@link SigningRequest}, {@link Approval} and {@link Dissent}, each
 *       verified by its {@code Signed...} class; {@link AgentCall}; {@link AttemptPlan}.
 *   <li>Configuration: {@link RingRecord} is the signed record, {@link Ring} the validated current
 *       view, and {@link KeyRecord} a key's metadata.
 *   <li>Changing it: {@link RingChange} builds the next record, {@link RecordDraft} encodes it,
 *       {@link AdminDocument} checks it before signing, and {@code RingSuccession} holds the rules.
 *   <li>People and rights: {@link AccessPolicy}, which with the record makes a {@link
 *       Configuration}; {@link Enrolment}; {@link OwnerConsent}.
 *   <li>Where shares are kept: {@link Custody} lists resharings, unlock modes and copies, {@code
 *       CustodyRules} holds their rules, and {@link KeyEpochs} knows each key's epochs.
 *   <li>Held keys and roles: {@link Delegations}, with its rules in {@code DelegationRules}.
 *   <li>Content types: {@link ContentKind} and {@link Purposes}.
 *   <li>Encoding: {@link Jws} and {@link Json}.
 * </ul>
 *
 * <p>The package-private types, such as {@code RingView} and the {@code ...Rules}, implement the
 * public ones. The other classes that they need are in {@code evidence.internal}, by subject.
 *
 * <p>Each object is a compact JWS with an explicit {@code typ} and version. Signed bytes are kept
 * as they are and never re-serialized for verification. Unknown header parameters, unknown or
 * duplicate fields and unknown versions are rejected.
 *
 * <p>Of these types, the supported API has only {@link FileSubject} and {@link Seen}.
 */
@NullMarked
package io.countersign.protocol.evidence;

import org.jspecify.annotations.NullMarked;
