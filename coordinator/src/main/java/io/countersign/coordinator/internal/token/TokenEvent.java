package io.countersign.coordinator.internal.token;

import io.countersign.coordinator.TokenView;
import io.countersign.protocol.thresholdrsa.Octets;

/** A journal event about access tokens. Times are seconds since 1970. */
sealed interface TokenEvent {
  /**
   * A token was created.
   *
   * @param hash SHA-256 of the token; the token itself is never stored
   * @param certificate SHA-256 of the TLS certificate that created it
   * @param until its expiry
   */
  record Made(
      String requester,
      String name,
      Octets hash,
      Octets certificate,
      String may,
      long at,
      long until)
      implements TokenEvent {
    TokenView view() {
      return new TokenView(name, requester, certificate.hex(), may, at, until);
    }
  }

  /** The requester revoked a token. */
  record Ended(String requester, String name, long at) implements TokenEvent {}
}
