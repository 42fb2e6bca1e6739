package io.countersign.deploy.tls;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.KeyProof;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** TLS contexts for an approver, who has no certificate: their card signs each call instead. */
public final class CardTls {
  private static final String OTHER_KEY = "the connection file names another key";

  private CardTls() {}

  /** Accepts only the certificate that the ring's current record pins for a coordinator. */
  public static SSLContext pinnedBy(Ring ring, String coordinator, Clock clock) {
    return context(new PinnedTrust(ring, PeerPolicy.apiOf(coordinator), clock));
  }

  /** Accepts only a server whose SubjectPublicKeyInfo has this SHA-256. */
  public static SSLContext pinnedTo(Octets key) {
    return accepting(shown -> hasKey(shown, key), OTHER_KEY);
  }

  /**
   * Accepts a node's TLS key as {@link #pinnedTo(Octets)} does, and also a renewed one for which
   * its identity key vouches.
   */
  public static SSLContext pinnedTo(Octets key, String node, IdentityPublicKey identity) {
    return accepting(
        shown -> hasKey(shown, key) || KeyProof.isIn(shown, node, identity),
        "the server does not have the key of " + node);
  }

  /**
   * Accepts a server as {@link #pinnedTo(Octets)} does until a ring is known, and then as {@link
   * #pinnedBy} does.
   */
  public static SSLContext pinnedUntil(
      Octets key, Supplier<Optional<Ring>> known, String coordinator, Clock clock) {
    return accepting(
        shown -> hasKey(shown, key),
        OTHER_KEY,
        () -> known.get().map(ring -> new PinnedTrust(ring, PeerPolicy.apiOf(coordinator), clock)));
  }

  private static boolean hasKey(X509Certificate shown, Octets key) {
    return Octets.of(shown.getPublicKey().getEncoded()).sha256().equals(key);
  }

  private static SSLContext accepting(Predicate<X509Certificate> pinned, String otherwise) {
    return accepting(pinned, otherwise, Optional::empty);
  }

  private static SSLContext accepting(
      Predicate<X509Certificate> pinned,
      String otherwise,
      Supplier<Optional<PinnedTrust>> instead) {
    return context(
        new EngineTrust() {
          @Override
          public void checkServerTrusted(
              X509Certificate @Nullable [] chain, @Nullable String type, @Nullable SSLEngine engine)
              throws CertificateException {
            Optional<PinnedTrust> byRing = instead.get();
            if (byRing.isPresent()) {
              byRing.get().checkServerTrusted(chain, type, engine);
            } else if (chain == null || chain.length != 1 || !pinned.test(chain[0])) {
              throw PinningException.rejection("tls:pin", otherwise);
            }
          }

          @Override
          public void checkClientTrusted(
              X509Certificate @Nullable [] chain, @Nullable String type, @Nullable SSLEngine engine)
              throws CertificateException {
            throw new CertificateException("an approver accepts no inbound connections");
          }
        });
  }

  private static SSLContext context(TrustManager trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(new KeyManager[0], new TrustManager[] {trust}, new SecureRandom());
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks TLS 1.3", e);
    }
  }
}
