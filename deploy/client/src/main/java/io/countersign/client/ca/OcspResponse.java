package io.countersign.client.ca;

import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;

/**
 * A pre-signed OCSP response for one certificate.
 *
 * @param encoded in DER, as a responder sends it
 */
public record OcspResponse(BigInteger serial, boolean revoked, Octets encoded) {}
