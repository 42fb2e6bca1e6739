/**
 * What the JCA provider and the PKCS#11 token share. {@code ToolSigner} is their view of a ring and
 * {@code RingSigner} implements it; {@code MessageBuffer} collects the bytes to sign; {@code
 * CertificateChains} finds the certificates of a key.
 */
@NullMarked
package io.countersign.client.internal.tool;

import org.jspecify.annotations.NullMarked;
