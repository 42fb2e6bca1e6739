package io.countersign.protocol.thresholdrsa;

/**
 * A device whose contribution failed a check. The blame convinces a third party only together with
 * the device's identity signature over that contribution.
 *
 * @param device index from 1
 * @param check code of the failed check
 */
public record Culprit(int device, String check) {}
