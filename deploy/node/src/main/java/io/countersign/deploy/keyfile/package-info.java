/**
 * Readers of existing RSA and Ed25519 private keys, for import into a ring: PKCS#8 (RFC 5958,
 * encrypted or not) and PKCS#1 (RFC 8017) as PEM or DER, PKCS#12, and the files of OpenPGP, OpenSSH
 * and minisign. {@link RsaKeyFile} is the entry point; {@link
 * io.countersign.protocol.thresholdrsa.ImportedKey} decides whether the key is acceptable. See
 * {@code docs/setup/ceremony.md#importing-an-existing-key}.
 *
 * <p>Secrets: the whole private key. Byte arrays are wiped, but the parsers' copies and BigIntegers
 * cannot be, so only a short-lived process reads such a file.
 */
@NullMarked
package io.countersign.deploy.keyfile;

import org.jspecify.annotations.NullMarked;
