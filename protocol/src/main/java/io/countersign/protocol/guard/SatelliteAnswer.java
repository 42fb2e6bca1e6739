package io.countersign.protocol.guard;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.HeadStatement;

/**
 * A satellite's authenticated reply to a device's poll.
 *
 * @param satellite name of the signing party
 * @param nonce of the poll, 16 bytes
 * @param on true if this satellite permits the device to operate
 * @param number of the switch order currently applied; 0 if there is none
 * @param head the satellite's log checkpoint, for the device to record; its signature is not yet
 *     verified
 */
public record SatelliteAnswer(
    String satellite, Octets nonce, boolean on, long number, HeadStatement head) {}
