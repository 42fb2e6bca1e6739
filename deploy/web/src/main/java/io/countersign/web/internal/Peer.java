package io.countersign.web.internal;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The sender of a {@link Request}.
 *
 * @param address the client's, also if it calls through a listed proxy
 * @param tls empty for plain HTTP
 * @param certificates the chain that the client showed in the handshake, or nothing. The client has
 *     proved that it holds the first certificate's private key
 * @param onProof tells the listener that the sender has shown valid credentials
 */
public record Peer(
    InetAddress address,
    Optional<SSLSession> tls,
    List<X509Certificate> certificates,
    Runnable onProof) {
  /** Takes the certificates from the session. */
  public Peer(InetAddress address, Optional<SSLSession> tls, Runnable onProof) {
    this(address, tls, tls.map(Peer::certificatesOf).orElse(List.of()), onProof);
  }

  /**
   * Returns the client's chain, or nothing. It stores no result in the session. Java would then
   * send a new session ticket after the reply, at which Java's HTTP client drops the connection.
   */
  static List<X509Certificate> certificatesOf(SSLSession session) {
    try {
      return Arrays.stream(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    } catch (SSLPeerUnverifiedException none) {
      return List.of();
    }
  }

  /** Notes that the credentials are valid. Call it before an upload or a long wait. */
  public void proved() {
    onProof.run();
  }
}
