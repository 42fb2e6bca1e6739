package io.countersign.coordinator;

import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;

/** A command or query about access tokens. */
public sealed interface TokenQuestion {
  /** Returns true for a command, which is logged and stored before it is answered. */
  default boolean changes() {
    return true;
  }

  /**
   * Creates a token. Repeating the same command changes nothing.
   *
   * @param hash SHA-256 of the token
   * @param certificate SHA-256 of the TLS certificate that the requester presented
   * @param may {@link TokenView#READ} or {@link TokenView#SUBMIT}
   */
  record Make(
      String requester, String name, Octets hash, Octets certificate, String may, Duration life)
      implements TokenQuestion {}

  /** Revokes one of a requester's tokens. */
  record End(String requester, String name) implements TokenQuestion {}

  /** Lists a requester's tokens. */
  record All(String requester) implements TokenQuestion {
    @Override
    public boolean changes() {
      return false;
    }
  }

  /** Looks up a presented token by its hash, to authenticate the caller. */
  record Shown(Octets hash) implements TokenQuestion {
    @Override
    public boolean changes() {
      return false;
    }
  }
}
