/**
 * Shared support for the evidence formats; not a public API. {@link Versions} checks format
 * versions, {@link ProposedRecord} and {@link Renewal} check configuration records before they are
 * signed, {@link KeyProof} ties a TLS key to a party, and {@link LocalizedNames} finds old file
 * names. A {@link Mandate} is a {@link Batch} or {@link Grant} whose approvals count for each
 * {@link Use}. A {@link ReshareOrder} is committed by an {@link AutomaticRecord}, which has exactly
 * the {@link CustodyEffects}.
 */
@NullMarked
package io.countersign.protocol.evidence.internal;

import org.jspecify.annotations.NullMarked;
