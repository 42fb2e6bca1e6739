package io.countersign.deploy.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** TLS to a server that the ring's record does not pin, and whose certificate is validated. */
public final class AnchoredTls {
  private AnchoredTls() {}

  /** Creates a client that presents a party's certificate. */
  public static SSLContext client(List<X509Certificate> anchors, TlsIdentity own)
      throws IOException, GeneralSecurityException {
    return client(anchors, own.managers());
  }

  /**
   * Creates a client. The caller turns on the check of the host name.
   *
   * @param anchors the trusted certificates; if empty, the CAs of the Java runtime
   */
  public static SSLContext client(List<X509Certificate> anchors, KeyManager... own)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (X509Certificate anchor : anchors) {
      store.setCertificateEntry("ca-" + store.size(), anchor);
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(anchors.isEmpty() ? null : store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(own, trust.getTrustManagers(), null);
    return context;
  }
}
