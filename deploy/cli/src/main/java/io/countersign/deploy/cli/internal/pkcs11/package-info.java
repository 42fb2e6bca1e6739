/** {@code countersign pkcs11}: the command around the PKCS#11 token of the client library. */
@NullMarked
package io.countersign.deploy.cli.internal.pkcs11;

import org.jspecify.annotations.NullMarked;
