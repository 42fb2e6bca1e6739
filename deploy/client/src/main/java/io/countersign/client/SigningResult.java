package io.countersign.client;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Optional;

/**
 * The result of waiting for a signature.
 *
 * @param signature present if the request is signed; the client has verified it
 */
public record SigningResult(RequestStatus status, Optional<Octets> signature) {}
