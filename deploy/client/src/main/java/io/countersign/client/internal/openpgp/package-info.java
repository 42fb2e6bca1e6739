/**
 * OpenPGP version 4 (RFC 9580). {@code OpenPgpFormat} is the detached signature and {@code
 * ClearSignedFormat} the cleartext one, whose line rules are in {@code ClearText}. {@code Trailer}
 * is the part of a signature that is hashed after the data, {@code Signatures} verifies, and {@code
 * KeyCertification} makes the self-signature that turns an {@code OpenPgpKey} into an importable
 * key.
 */
@NullMarked
package io.countersign.client.internal.openpgp;

import org.jspecify.annotations.NullMarked;
