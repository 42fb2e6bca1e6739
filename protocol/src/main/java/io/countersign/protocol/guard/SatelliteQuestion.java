package io.countersign.protocol.guard;

import io.countersign.protocol.thresholdrsa.Octets;

/**
 * A device's authenticated poll of a satellite.
 *
 * @param device name of the polling device
 * @param nonce 16 bytes, fresh for each poll
 */
public record SatelliteQuestion(String device, Octets nonce) {}
