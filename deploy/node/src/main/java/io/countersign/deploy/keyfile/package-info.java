/**
 * Reads the files of RSA keys that users have already, so that a ring can take such a key over
 * (issue 4, "Existing keys"): PKCS#8 (RFC 5958), encrypted or not, and PKCS#1 (RFC 8017), as PEM
 * (RFC 7468) or DER. Whether the numbers make a key that a ring takes is for {@link
 * io.countersign.protocol.thresholdrsa.ImportedKey} to say.
 *
 * <p>Secrets: the whole private key. Octets are wiped; the parsers' copies and BigIntegers cannot
 * be, so only a process that ends after dealing reads such a file.
 */
@NullMarked
package io.countersign.deploy.keyfile;

import org.jspecify.annotations.NullMarked;
