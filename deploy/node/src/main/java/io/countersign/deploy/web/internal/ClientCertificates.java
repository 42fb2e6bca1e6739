package io.countersign.deploy.web.internal;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.TlsSessionInfo;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Reads the certificates that a client showed in the TLS handshake. */
public final class ClientCertificates {
  /** Marks a session without a certificate, to save an exception in each later call. */
  private static final String ANONYMOUS = "countersign.anonymous";

  private ClientCertificates() {}

  /** Returns the chain, which is not validated, or nothing. The client holds its first key. */
  public static List<X509Certificate> of(HttpRequest request) {
    return request.getHeader(TlsSessionInfo.class).map(ClientCertificates::of).orElse(List.of());
  }

  private static List<X509Certificate> of(TlsSessionInfo info) {
    SSLSession session = info.getSession();
    if (session.getValue(ANONYMOUS) != null) {
      return List.of();
    }
    try {
      return Arrays.stream(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    } catch (SSLPeerUnverifiedException none) {
      session.putValue(ANONYMOUS, true);
      return List.of();
    }
  }
}
