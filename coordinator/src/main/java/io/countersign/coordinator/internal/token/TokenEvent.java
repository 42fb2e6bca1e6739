package io.countersign.coordinator.internal.token;

import io.countersign.coordinator.TokenView;
import io.countersign.protocol.thresholdrsa.Octets;

/**
 * What happened to access tokens, as the journal keeps it; {@link TokenSerializer} names each with
 * a version. Times are seconds since 1970.
 */
sealed interface TokenEvent {
  /**
   * A requester has a token.
   *
   * @param hash SHA-256 of the token, which is kept nowhere
   * @param certificate SHA-256 of the TLS certificate that it was made with
   * @param until when it ends by itself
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

  /** Its requester ended it. */
  record Ended(String requester, String name, long at) implements TokenEvent {}
}
