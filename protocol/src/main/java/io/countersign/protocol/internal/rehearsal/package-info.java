/**
 * A rehearsal: a {@link Question} to a device or card, and its {@link Answer}. {@link ShareProof}
 * and {@link CardProof} make and verify the proofs, none of which is a signature of a document or
 * an approval.
 */
@NullMarked
package io.countersign.protocol.internal.rehearsal;

import org.jspecify.annotations.NullMarked;
