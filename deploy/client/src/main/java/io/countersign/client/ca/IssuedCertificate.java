package io.countersign.client.ca;

import java.security.cert.X509Certificate;
import java.util.Optional;

/**
 * A certificate that the CA's key signed.
 *
 * @param revocation its entry in the newest CRL
 */
public record IssuedCertificate(X509Certificate certificate, Optional<Revocation> revocation) {}
