package io.countersign.protocol.internal.unlock;

import io.countersign.protocol.thresholdrsa.Octets;

/**
 * One card's contribution to opening a capsule for one request. Only the device that made the offer
 * can read it, and only until it restarts. It never enters evidence or an audit log.
 *
 * @param agent name of the card's approver
 * @param offer the {@link UnlockOffer#id} that it answers
 * @param ephemeral SubjectPublicKeyInfo of the card's one-time key
 * @param sealed the contributions, encrypted and authenticated with the card's agreement key
 */
public record UnlockAnswer(String agent, Octets offer, Octets ephemeral, Octets sealed) {
  /** Maximum length of {@link #sealed}, in bytes. */
  public static final int MAX_BYTES = 128 * 1024;
}
