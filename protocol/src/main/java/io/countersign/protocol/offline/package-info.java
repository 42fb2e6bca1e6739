/**
 * Offline verification, without a ring, a network or a secret: checks that a signature was
 * requested, approved and made under the ring's rules, and recombines it from the partial
 * signatures. For an entry of a slice, {@code SliceCheck} holds it to the devices' receipts
 * instead.
 *
 * <p>{@link EvidenceFile} is the file format, {@link EvidenceCheck} runs the checks, and {@link
 * Findings} is the result. The file's source need not be trusted: everything in it is signed, and
 * record 0 is pinned by a fingerprint that must come from elsewhere. See docs/sign/evidence.md.
 */
@NullMarked
package io.countersign.protocol.offline;

import org.jspecify.annotations.NullMarked;
