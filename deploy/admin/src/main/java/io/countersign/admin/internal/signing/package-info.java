/**
 * Signing files and verifying signatures. Start at {@link JobSigning} or {@link RawSigning} for one
 * file, at {@link ListSigning} for a release, and at {@link Verification} or {@link
 * ListVerification} to verify.
 *
 * <p>The subpackages:
 *
 * <ul>
 *   <li>{@code ca}: the certificates, CRLs and OCSP responses of a certificate authority.
 *   <li>{@code openpgp}: changing a key's OpenPGP certificate: its expiry, user IDs and subkeys.
 *   <li>{@code agenda}: several such changes and a CRL, which are approved together at a meeting.
 *   <li>{@code gpg}: standing in for the gpg program, for tools that call it.
 *   <li>{@code grant}: asking for a number of signatures to be approved in advance.
 *   <li>{@code token}: access tokens, for programs that have no client certificate.
 * </ul>
 */
@NullMarked
package io.countersign.admin.internal.signing;

import org.jspecify.annotations.NullMarked;
