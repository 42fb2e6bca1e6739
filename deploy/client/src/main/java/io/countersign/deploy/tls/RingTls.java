package io.countersign.deploy.tls;

import io.countersign.protocol.evidence.Ring;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.slf4j.LoggerFactory;

/**
 * A factory of mutual TLS 1.3 engines for one party and one {@link PeerPolicy}. Thread-safe.
 *
 * <p>Session tickets let a peer reconnect without presenting its certificate, so {@link #verify}
 * checks every session after its handshake, resumed or not.
 */
public final class RingTls {
  private static final String[] PROTOCOLS = {"TLSv1.3"};
  private static final String[] SUITES = {
    "TLS_AES_256_GCM_SHA384", "TLS_AES_128_GCM_SHA256", "TLS_CHACHA20_POLY1305_SHA256"
  };

  private final TlsKeys self;
  private final Ring ring;
  private final PinnedTrust trust;
  private volatile VersionedContext made;

  /** A context, with the sequence number of the configuration record it was created under. */
  private record VersionedContext(long sequence, SSLContext context) {}

  /**
   * @param self this party's keys, one of which the configuration must pin
   * @param policy the parties allowed at the other end
   * @throws TlsException if none of the keys is pinned
   */
  public RingTls(TlsKeys self, Ring ring, PeerPolicy policy, Clock clock) {
    this.self = self;
    this.ring = ring;
    this.trust = new PinnedTrust(ring, policy, clock);
    long sequence = ring.sequence();
    TlsIdentity own =
        self.inForce(ring)
            .orElseThrow(() ->
                new TlsException(
                    "the ring's configuration pins no certificate in "
                        + self.keystore()
                        + " or beside it: install this party's current TLS key file"));
    this.made = new VersionedContext(sequence, made(own));
  }

  /**
   * Returns a context for libraries that create their own engines; give them {@link #parameters}
   * too. Each configuration record gets a new context, so older sessions cannot be resumed.
   */
  public SSLContext context() {
    VersionedContext last = made;
    return last.sequence() == ring.sequence() ? last.context() : renewed();
  }

  private synchronized SSLContext renewed() {
    long sequence = ring.sequence();
    if (made.sequence() != sequence) {
      made =
          new VersionedContext(
              sequence, self.inForce(ring).map(this::made).orElseGet(this::unpinned));
    }
    return made.context();
  }

  private SSLContext unpinned() {
    // No static logger: setting up logging would delay every command.
    LoggerFactory.getLogger(RingTls.class)
        .error(
            "the ring's configuration pins no certificate in {} or beside it, so other nodes reject"
                + " this one: install its new TLS key file and restart it",
            self.keystore());
    return made.context();
  }

  private SSLContext made(TlsIdentity own) {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(own.managers(), new TrustManager[] {trust}, new SecureRandom());
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks TLS 1.3", e);
    }
  }

  /** Returns parameters that require TLS 1.3 and a client certificate. */
  public SSLParameters parameters() {
    SSLParameters parameters = new SSLParameters(SUITES.clone(), PROTOCOLS.clone());
    parameters.setNeedClientAuth(true);
    return parameters;
  }

  /** Creates the server side of a connection. */
  public SSLEngine server() {
    long sequence = ring.sequence(); // Read first: the context may belong to a later record.
    SSLEngine engine = context().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setSSLParameters(parameters());
    return new RevocationCheckingEngine(engine, this, ring::sequence, sequence);
  }

  /**
   * Creates a server engine for a port that accepts access tokens. A client certificate is
   * optional, but must be pinned if presented. A connection without one is closed at each
   * configuration change, and the client reconnects.
   */
  public SSLEngine serverOfTokens() {
    SSLEngine engine = server();
    engine.setWantClientAuth(true);
    return engine;
  }

  /** Creates a client engine for this address. */
  public SSLEngine client(String host, int port) {
    long sequence = ring.sequence();
    SSLEngine engine = context().createSSLEngine(host, port);
    engine.setUseClientMode(true);
    engine.setSSLParameters(parameters());
    return new RevocationCheckingEngine(engine, this, ring::sequence, sequence);
  }

  /** Checks a session after its handshake, and returns the violation, if any. */
  public Optional<PinningException> verify(SSLSession session) {
    if (!session.getProtocol().equals(PROTOCOLS[0])) {
      return Optional.of(
          new PinningException(
              "tls:version", session.getProtocol() + ", expected " + PROTOCOLS[0]));
    }
    try {
      trust.party((X509Certificate) session.getPeerCertificates()[0]);
      return Optional.empty();
    } catch (SSLPeerUnverifiedException e) {
      return Optional.of(new PinningException("tls:pin", "the peer showed no certificate"));
    } catch (CertificateException e) {
      return Optional.of(new PinningException("tls:pin", String.valueOf(e.getMessage())));
    }
  }
}
