/**
 * OpenPGP version 4 (RFC 9580). {@code OpenPgpFormat} is the detached signature and {@code
 * ClearSignedFormat} the cleartext one, whose line rules are in {@code ClearText}. {@code Trailer}
 * is the part of a signature that is hashed after the data, {@code Signatures} verifies, and {@code
 * KeyCertification} makes the self-signature that turns an {@code OpenPgpKey} into an importable
 * key.
 *
 * <p>{@code OpenPgpCertificate} reads a published key, and {@code CertificateParts} keeps its
 * packets, without the {@code LocalPackets}. {@code CertificateEdits} changes it. {@code
 * KeyCertificates} exchanges it with the coordinator, of whose answer only the {@code
 * CanonicalCertificate} and a {@code SignedCopy} count.
 */
@NullMarked
package io.countersign.client.internal.openpgp;

import org.jspecify.annotations.NullMarked;
