package io.countersign.deploy.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * TLS 1.3 without certificate validation, for a key ceremony, whose participants have no prior
 * trust. Ceremony messages are signed, secrets are encrypted to their recipient, and people
 * authenticate the participants by comparing the roster's hash. Thread-safe.
 */
public final class UnjudgedTls extends X509ExtendedTrustManager {
  private UnjudgedTls() {}

  /** Creates the server side of a connection. */
  public static SSLContext server(TlsIdentity own) {
    return context(own.managers());
  }

  /** Creates the client side, which presents no certificate. */
  public static SSLContext client() {
    return context(new KeyManager[0]);
  }

  /** Returns the trust manager, for a server whose routes validate client certificates. */
  public static TrustManager trust() {
    return new UnjudgedTls();
  }

  private static SSLContext context(KeyManager[] own) {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(own, new TrustManager[] {new UnjudgedTls()}, new SecureRandom());
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks TLS 1.3", e);
    }
  }

  @Override
  public void checkClientTrusted(
      X509Certificate @Nullable [] chain, @Nullable String type, @Nullable Socket socket) {}

  @Override
  public void checkServerTrusted(
      X509Certificate @Nullable [] chain, @Nullable String type, @Nullable Socket socket) {}

  @Override
  public void checkClientTrusted(
      X509Certificate @Nullable [] chain, @Nullable String type, @Nullable SSLEngine engine) {}

  @Override
  public void checkServerTrusted(
      X509Certificate @Nullable [] chain, @Nullable String type, @Nullable SSLEngine engine) {}

  @Override
  public void checkClientTrusted(X509Certificate @Nullable [] chain, @Nullable String type) {}

  @Override
  public void checkServerTrusted(X509Certificate @Nullable [] chain, @Nullable String type) {}

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
