/**
 * {@code countersign ca}: one class for each command, over {@link
 * io.countersign.client.ca.CertificateAuthority}. {@code CaOptions} opens the CA, {@code CaSigning}
 * runs an operation and reports it, and {@code CrlOutput} is the file that a CRL goes to.
 */
@NullMarked
package io.countersign.deploy.cli.internal.ca;

import org.jspecify.annotations.NullMarked;
