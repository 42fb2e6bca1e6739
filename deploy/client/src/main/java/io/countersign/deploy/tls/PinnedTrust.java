package io.countersign.deploy.tls;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.KeyProof;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * A trust manager for the certificates that the ring's record pins, each only for its party.
 *
 * <p>The pin is the trust, so a party's current key still connects after its certificate has
 * expired: otherwise nobody could renew it. A connection alone gives no authority. Thread: safe for
 * concurrent use.
 */
final class PinnedTrust extends EngineTrust {
  private static final Duration CHANGEOVER = Duration.ofDays(60);

  private final Ring ring;
  private final PeerPolicy policy;
  private final Clock clock;

  PinnedTrust(Ring ring, PeerPolicy policy, Clock clock) {
    this.ring = ring;
    this.policy = policy;
    this.clock = clock;
  }

  /**
   * Returns the party for which this certificate is pinned.
   *
   * @throws CertificateException with a code that begins with {@code tls:}
   */
  Ring.Party party(X509Certificate certificate) throws CertificateException {
    Ring.Party party =
        ring.partyOfTls(certificate.getEncoded())
            .or(() -> partyOfKey(certificate.getPublicKey()))
            .orElseThrow(() ->
                PinningException.rejection(
                    "tls:pin", "no party of ring " + ring.name() + " has this certificate"));
    if (party.revoked()) {
      throw PinningException.rejection("tls:revoked", "" + party.name() + " is revoked");
    }
    if (ring.isShutOut(party)) {
      throw PinningException.rejection("tls:shut-out", party.name() + " is shut out here");
    }
    requireUsable(party, certificate);
    return party;
  }

  private Optional<Ring.Party> partyOfKey(PublicKey key) {
    List<Ring.Party> parties =
        ring.parties().stream().filter(party -> party.tls().getPublicKey().equals(key)).toList();
    return policy.acceptsReissued() && parties.size() == 1
        ? Optional.of(parties.get(0))
        : Optional.empty();
  }

  private void requireUsable(Ring.Party party, X509Certificate shown) throws CertificateException {
    Instant now = clock.instant();
    Instant from = shown.getNotBefore().toInstant();
    Instant to = shown.getNotAfter().toInstant();
    if (now.isBefore(from) || (now.isAfter(to) && isSuperseded(party, shown, now))) {
      throw PinningException.rejection(
          "tls:validity",
          "the certificate of %s is valid from %s to %s, and this machine's clock says %s"
              .formatted(party.name(), from, to, now));
    }
  }

  /** Returns true for a former key once the party has provably held its new key for 60 days. */
  private static boolean isSuperseded(Ring.Party party, X509Certificate shown, Instant now) {
    X509Certificate current = party.tls();
    return !current.getPublicKey().equals(shown.getPublicKey())
        && now.isAfter(current.getNotBefore().toInstant().plus(CHANGEOVER))
        && KeyProof.isIn(current, party);
  }

  @Override
  public void checkClientTrusted(
      X509Certificate @Nullable [] chain, @Nullable String type, @Nullable SSLEngine engine)
      throws CertificateException {
    Ring.Party party = party(only(chain));
    try {
      policy.requireCalling(party);
    } catch (PinningException e) {
      throw new CertificateException(e.getMessage(), e);
    }
  }

  @Override
  public void checkServerTrusted(
      X509Certificate @Nullable [] chain, @Nullable String type, @Nullable SSLEngine engine)
      throws CertificateException {
    Ring.Party party = party(only(chain));
    if (engine == null || engine.getPeerHost() == null) {
      throw PinningException.rejection("tls:address", "the server's address is unknown");
    }
    try {
      policy.requireAnswering(party, engine.getPeerHost(), engine.getPeerPort());
    } catch (PinningException e) {
      throw new CertificateException(e.getMessage(), e);
    }
  }

  private static X509Certificate only(X509Certificate @Nullable [] chain)
      throws CertificateException {
    if (chain == null || chain.length != 1) {
      throw PinningException.rejection(
          "tls:pin",
          "need one self-signed certificate, got "
              + (chain == null ? 0 : chain.length)
              + " certificates");
    }
    return chain[0];
  }
}
