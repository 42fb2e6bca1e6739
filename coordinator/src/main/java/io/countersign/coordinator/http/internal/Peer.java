package io.countersign.coordinator.http.internal;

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
 * @param onProof tells the listener that the sender has shown valid credentials
 */
public record Peer(InetAddress address, Optional<SSLSession> tls, Runnable onProof) {
  /** Marks a session without a certificate, to save an exception in each later call. */
  private static final String ANONYMOUS = "countersign.anonymous";

  /**
   * Returns the chain that the client showed in the handshake, or nothing. The client has proved
   * that it holds the first certificate's private key.
   */
  public List<X509Certificate> certificates() {
    if (tls.isEmpty() || tls.get().getValue(ANONYMOUS) != null) {
      return List.of();
    }
    try {
      return Arrays.stream(tls.get().getPeerCertificates())
          .map(X509Certificate.class::cast)
          .toList();
    } catch (SSLPeerUnverifiedException none) {
      tls.get().putValue(ANONYMOUS, true);
      return List.of();
    }
  }

  /** Notes that the credentials are valid. Call it before an upload or a long wait. */
  public void proved() {
    onProof.run();
  }
}
